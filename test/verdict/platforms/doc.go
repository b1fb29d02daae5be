// Package platforms tests the exporter behind proxies that rewrite a broker's responses into those of
// vendors' products. docs/reference/platforms.md says what that does not show.
package platforms

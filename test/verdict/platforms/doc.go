// Package platforms tests the exporter behind proxies that rewrite a broker's responses into those of
// vendors' products. docs/reference/platforms.md lists what each imitation assumes.
package platforms

// Package docs embeds the manual. The exporter serves it because the runbooks link to it.
package docs

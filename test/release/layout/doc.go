// Package layout checks the module's imports against the order of the folders in docs/development/architecture.md.
package layout

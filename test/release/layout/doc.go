// Package layout checks the module's imports against the picture and the tables of docs/development/architecture.md.
package layout

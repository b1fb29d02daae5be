// Package image tests the Dockerfile without a container engine. It parses the file with BuildKit,
// runs the build stage on a copy of the sources, and starts the binary as the image's user in a
// read-only root. A copy of the image's state directory stands in for a named volume.
//
// It is a separate module to keep BuildKit out of the exporter's dependencies.
package image

// Package licenses checks the licences of what the binary links, as packaging/licenses prints them, and those of the npm
// packages that the tests install.
package licenses

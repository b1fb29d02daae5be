//go:build !unix

package cli

// mayCreateIn cannot tell on this system without creating a file.
func mayCreateIn(string) error { return nil }

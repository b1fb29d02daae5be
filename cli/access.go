//go:build unix

package cli

import "syscall"

// mayCreateIn returns an error unless this user may create files in a directory.
func mayCreateIn(dir string) error {
	const writeAndSearch = 0o3
	return syscall.Access(dir, writeAndSearch)
}

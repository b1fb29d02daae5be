//go:build !linux

package process

import "syscall"

// procAttr gives the child its own process group. Without a parent-death signal, a killed test
// binary leaves its children running.
func procAttr() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true}
}

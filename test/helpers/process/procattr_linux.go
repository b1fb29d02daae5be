package process

import "syscall"

// procAttr gives the child its own process group and kills it when the parent thread dies.
func procAttr() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

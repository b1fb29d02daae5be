//go:build !unix || aix || solaris

package statefile

import (
	"errors"
	"os"
)

func flock(*os.File) error { return errors.ErrUnsupported }

package cli

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"kafka-retention-exporter/internal/human"
)

// errorList holds errors that are printed on a line each.
type errorList []error

func (l errorList) Error() string { return errors.Join(l...).Error() }

// with adds an error, unless one with the same text is listed.
func (l errorList) with(err error) errorList {
	if slices.ContainsFunc(l, func(listed error) bool { return listed.Error() == err.Error() }) {
		return l
	}
	return append(l, err)
}

func printError(stderr io.Writer, err error) {
	list, isList := errors.AsType[errorList](err)
	if !isList {
		list = errorList{err}
	}
	for _, err := range list {
		fmt.Fprintf(stderr, "%s: %s\n", program, human.Escape(err.Error()))
	}
}

package input

import (
	"fmt"
	"regexp"
)

var schemePrefix = regexp.MustCompile(`^[a-zA-Z][a-zA-Z0-9+.-]+://?`)

// URLAsPath returns an error if the path of a file is a URL. It names only the scheme, because the rest may hold a secret.
func URLAsPath(path string) error {
	if scheme := schemePrefix.FindString(path); scheme != "" {
		return fmt.Errorf("a file cannot be read from %s; mount or copy it, and give its local path", scheme)
	}
	return nil
}

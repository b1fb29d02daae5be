package input

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"strings"
)

var (
	// usualFile matches a plain name with the extension of a file of keys or settings.
	usualFile = regexp.MustCompile(`^[\w ./~-]+\.(?i:pem|crt|cer|der|key|jks|p12|pfx|keytab|jwt|txt|conf|config|properties|ya?ml|json)$`)
	// usualPath matches a lower-case path of several elements. Base64 text has upper case.
	usualPath = regexp.MustCompile(`^(/[a-z\d_.-]+){2,}$`)
	// firstDirectory matches the start of a path, up to the slash after its first element.
	firstDirectory = regexp.MustCompile(`^/*[^/]+/`)
)

// HideSecretPath removes the path from the error of opening a file if it may be the secret itself, given by
// mistake. It returns other errors, and nil, unchanged.
func HideSecretPath(err error) error {
	failed, ok := errors.AsType[*fs.PathError](err)
	if !ok || isPath(failed.Path) {
		return err
	}
	return fmt.Errorf("%w; want the path of a file (the value is not shown, as it may be a secret)", failed.Err)
}

func isPath(text string) bool {
	if strings.ContainsAny(text, "\r\n") {
		return false
	}
	return usualFile.MatchString(text) || usualPath.MatchString(text) || exists(text) || exists(firstDirectory.FindString(text))
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

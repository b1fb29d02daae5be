package login

import (
	"fmt"
	"strings"

	"kafka-retention-exporter/connection/secretfile"
)

// secret returns the current value of a secret. Its errors must not contain that value.
type secret func() (string, error)

// fromFile reads a secret from a file, without trailing newlines.
func fromFile(path string) secret {
	return lastGood(func() (string, error) { return secretfile.Read(path) })
}

func fromText(text string) secret { return func() (string, error) { return text, nil } }

// fromVariable reads a secret from an environment variable, without the trailing newline of a
// Kubernetes secret made with echo.
func fromVariable(name string, env Lookup) secret {
	return func() (string, error) {
		text, _ := env(name)
		found := strings.TrimRight(text, "\r\n")
		if found == "" {
			return "", fmt.Errorf("read secret: no file is given, and the environment variable %s is not set", name)
		}
		return found, nil
	}
}

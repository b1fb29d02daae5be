// Package secretfile reads a password or a token from a file.
package secretfile

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"unicode/utf8"

	"kafka-retention-exporter/internal/input"
)

var clientSettings = regexp.MustCompile(`LoginModule\s+required\b|(?m)^\s*(sasl|ssl|security)\.[a-z.]+\s*=`)

// Warning describes a secret that is valid but rarely meant, or returns "". It does not consume a pipe.
func Warning(path string) string {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return ""
	}
	switch secret, err := Read(path); {
	case err != nil:
	case secret != strings.TrimSpace(secret) || strings.ContainsAny(secret, "\r\n"):
		return path + " has outer spaces or several lines, which count as part of the secret"
	case !utf8.ValidString(secret):
		return path + " is not UTF-8, so its bytes are used unchanged; if the secret is rejected, save it as UTF-8"
	}
	return ""
}

// Read returns the secret without a byte order mark and trailing newlines. Spaces are part of it.
// Errors never quote the content, nor a secret that is given in place of the path.
func Read(path string) (string, error) {
	text, err := input.ReadLooseTextFile(path, input.MaxSettings)
	if err != nil {
		return "", fmt.Errorf("read secret: %w", input.HideSecretPath(err))
	}
	secret := strings.TrimRight(string(text), "\r\n")
	switch {
	case secret == "":
		return "", fmt.Errorf("read secret: %s is empty", path)
	case clientSettings.MatchString(secret):
		return "", fmt.Errorf("read secret: %s holds a JAAS line or client properties; keep only the password in it, or pass client properties as --command-config", path)
	}
	return secret, nil
}

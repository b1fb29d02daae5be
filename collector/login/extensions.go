package login

import (
	"errors"
	"regexp"
	"strings"

	"kafka-retention-exporter/internal/input"
)

// The syntax of RFC 7628, section 3.1.
var (
	extensionName  = regexp.MustCompile(`^[A-Za-z]+$`)
	extensionValue = regexp.MustCompile(`^[ -~]+$`)
)

// parseExtensions reads name=value pairs separated by commas. An item without "=" continues the
// previous value, which may be a list itself. As in librdkafka, \, is a comma within a value.
func parseExtensions(text string) (map[string]string, error) {
	extensions := map[string]string{}
	var name string
	for item := range strings.SplitSeq(strings.ReplaceAll(text, `\,`, "\x00"), ",") {
		item = strings.TrimSpace(strings.ReplaceAll(item, "\x00", ","))
		if item == "" {
			continue
		}
		if key, value, ok := strings.Cut(item, "="); ok {
			name = strings.TrimPrefix(strings.TrimSpace(key), "extension_") // as in a JAAS line
			extensions[name] = strings.Trim(value, ` "'`)
		} else {
			extensions[name] += "," + item
		}
		if name == "auth" || !extensionName.MatchString(name) || !extensionValue.MatchString(extensions[name]) {
			return nil, input.Invalid("extensions", errors.New(`want pairs like logicalCluster=lkc-1,identityPoolId=pool-1; a name has only letters and is not "auth"`))
		}
	}
	return extensions, nil
}

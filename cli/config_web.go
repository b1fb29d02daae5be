package cli

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/prometheus/exporter-toolkit/web"
	"gopkg.in/yaml.v3"

	"kafka-retention-exporter/internal/input"
)

// validateListeners checks the flags of the exporter toolkit.
func validateListeners(c *web.FlagConfig) error {
	addresses := *c.WebListenAddresses
	if len(addresses) == 0 && !*c.WebSystemdSocket {
		return errors.New("web.listen-address: the value is empty; want an address such as :10059")
	}
	for i, address := range addresses {
		if slices.Contains(addresses[:i], address) && !strings.HasSuffix(address, ":0") {
			return fmt.Errorf("web.listen-address: %s is given twice; keep one", address)
		}
	}
	if err := validateWebConfig(*c.WebConfigFile); err != nil {
		return fmt.Errorf("web.config.file: %w", err)
	}
	return nil
}

// validateWebConfig checks size and encoding first, because the toolkit reads its files itself and
// has no limit.
func validateWebConfig(path string) error {
	if path == "" {
		return nil
	}
	data, err := input.ReadFile(path, input.MaxSettings)
	if err != nil {
		return input.HideSecretPath(err)
	}
	root, err := onlyDocument(data)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	var badEncoding error // matters only if the toolkit fails
	tls := webTLSConfig(root)
	for _, key := range []string{"cert_file", "key_file", "client_ca_file"} {
		written, _ := tls[key].(string)
		if written == "" {
			continue
		}
		file := written
		if !filepath.IsAbs(file) {
			file = filepath.Join(filepath.Dir(path), file)
		}
		content, err := input.ReadFile(file, input.MaxSettings)
		if failed, ok := errors.AsType[*fs.PathError](err); ok {
			failed.Path = written // with the directory before it, a key would pass for a path
		}
		if err != nil {
			return fmt.Errorf("%s: %s: %w", path, key, input.HideSecretPath(err))
		}
		if bytes.HasPrefix(content, []byte("\ufeff")) || bytes.Contains(content, []byte{0}) {
			badEncoding = fmt.Errorf("%s: is binary, UTF-16 or has a byte order mark; save it as PEM in plain UTF-8", file)
		}
	}
	switch err := web.Validate(path); {
	case err == nil:
		return nil
	case badEncoding != nil:
		return badEncoding
	default:
		return fmt.Errorf("%s: %w", path, rewordWebError(err))
	}
}

// webTLSConfig returns the tls_server_config section of a web configuration.
func webTLSConfig(root *yaml.Node) map[string]any {
	var config struct {
		TLS map[string]any `yaml:"tls_server_config"`
	}
	if root == nil || root.Decode(&config) != nil {
		return nil // the toolkit reports a wrong structure
	}
	return config.TLS
}

var webDecodeError = regexp.MustCompile(`(line \d+): (?:field (.*) not found|cannot unmarshal|.* (already set))`)

// rewordWebError replaces the toolkit's errors that name Go types or quote a part of a password.
func rewordWebError(err error) error {
	const want = "want the sections tls_server_config, http_server_config and basic_auth_users of the Prometheus exporter toolkit"
	switch parts := webDecodeError.FindStringSubmatch(err.Error()); {
	case strings.Contains(err.Error(), "bcrypt"), strings.Contains(err.Error(), "strconv"):
		return errors.New("basic_auth_users: a password is not a bcrypt hash; create one with htpasswd -nB USER")
	case parts == nil:
		return err
	case parts[2] != "":
		return fmt.Errorf("%s: unknown key %s; %s", parts[1], input.Name(parts[2]), want)
	case parts[3] != "":
		return fmt.Errorf("%s: the key is repeated; keep one", parts[1])
	default:
		return fmt.Errorf("%s: wrong kind of value; %s", parts[1], want)
	}
}

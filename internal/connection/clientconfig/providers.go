package clientconfig

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/internal/connection/clientoptions"
	"kafka-retention-exporter/internal/input"
)

const kafkaProviders = "org.apache.kafka.common.config.provider."

var (
	// placeholder matches ${provider:key} and ${provider:path:key}, as Kafka's ConfigTransformer does.
	placeholder  = regexp.MustCompile(`\$\{([^}]*?):(?:([^}]*?):)?([^}]*)\}`)
	providerName = regexp.MustCompile(`^[\w.-]+$`)
	// unfilled matches a value or JAAS option that is still a template's {{ NAME }} or a shell's ${NAME}.
	unfilled = regexp.MustCompile(`(^|["'])(\{\{ *\w+ *\}\}|\$\{\w+\})($|["'/:])`)
)

// provider is an entry of config.providers (KIP-297), with its restrictions (KIP-887, KIP-993).
type provider struct {
	prefix           string // of its keys
	class            string
	allowedPaths     string // comma-separated; empty: all
	allowedVariables string
}

type providers struct {
	byName map[string]provider
	env    login.Lookup
}

func newProviders(file *options, env login.Lookup) providers {
	all := providers{map[string]provider{}, env}
	for _, name := range splitList(file.get("config.providers")) {
		p := provider{prefix: "config.providers." + name + ".", allowedVariables: ".*"}
		p.class = file.get(p.prefix + "class")
		if strings.HasSuffix(p.class, ".EnvVarConfigProvider") {
			if key := p.prefix + "param.allowlist.pattern"; file.has(key) { // an empty one allows nothing
				p.allowedVariables = file.get(key)
			}
		} else {
			p.allowedPaths = file.get(p.prefix + "param.allowed.paths")
		}
		all.byName[name] = p
	}
	return all
}

// expand replaces placeholders. Kafka keeps one that it cannot resolve and sends it as the password;
// here that is an error.
func (all providers) expand(value string) (expanded string, err error) {
	if unfilled.MatchString(value) {
		return "", errors.New("has an unfilled template variable; write the value, or ${env:NAME} with config.providers")
	}
	expanded = placeholder.ReplaceAllStringFunc(value, func(match string) string {
		parts := placeholder.FindStringSubmatch(match)
		if _, declared := all.byName[parts[1]]; !declared && !providerName.MatchString(parts[1]) {
			return match // part of a password
		}
		text, failed := all.resolve(parts[1], parts[2], parts[3])
		err = cmp.Or(err, failed)
		return text
	})
	return trim(expanded), err
}

func (all providers) resolve(name, path, key string) (string, error) {
	p, declared := all.byName[name]
	switch row := clientoptions.Find(clientoptions.Provider, p.class); {
	case !declared:
		return "", errors.New("has a placeholder whose provider is not declared; add lines such as config.providers=env and config.providers.env.class=" + kafkaProviders + "EnvVarConfigProvider")
	case p.class == "":
		return "", fmt.Errorf("%sclass is not set", p.prefix)
	case row.Handling != clientoptions.Honoured:
		advice := cmp.Or(row.Reason, "use Kafka's FileConfigProvider, DirectoryConfigProvider or EnvVarConfigProvider")
		return "", fmt.Errorf("%sclass: config provider %s is not supported; %s", p.prefix, p.class, advice)
	}
	switch p.class {
	case kafkaProviders + "FileConfigProvider":
		return p.property(path, key)
	case kafkaProviders + "DirectoryConfigProvider":
		return p.fileContent(path, key)
	case kafkaProviders + "EnvVarConfigProvider": // Strimzi's ignores a path
		if path != "" {
			return "", fmt.Errorf("EnvVarConfigProvider takes no path or default; write ${%s:NAME}", name)
		}
	}
	return p.variable(key, all.env)
}

// nestedClass matches Java's unions and intersections of character classes, which Go reads differently.
var nestedClass = regexp.MustCompile(`\[[^\]]*(\[|&&)`)

func (p provider) variable(name string, env login.Lookup) (string, error) {
	key := p.prefix + "param.allowlist.pattern"
	pattern, err := regexp.Compile(p.allowedVariables)
	if err != nil || nestedClass.MatchString(p.allowedVariables) {
		return "", fmt.Errorf("%s is invalid or has syntax of Java's own, such as a lookahead; write a pattern such as KAFKA_.*", key)
	}
	pattern.Longest()
	if pattern.FindString(name) != name {
		return "", fmt.Errorf("environment variable %s does not match %s", name, key)
	}
	value, ok := env(name)
	if !ok {
		return "", fmt.Errorf("environment variable %s is not set", name)
	}
	return strings.TrimRight(value, "\r\n"), nil
}

// property returns a value of a Java properties file, with its trailing spaces.
func (p provider) property(path, key string) (string, error) {
	if err := p.checkPath(path); err != nil {
		return "", err
	}
	text, err := ReadFile(path)
	if err != nil {
		return "", err
	}
	values, err := loadProperties(text)
	if err != nil {
		return "", fmt.Errorf("%s: %w", path, err)
	}
	value, ok := values[key]
	if !ok {
		return "", fmt.Errorf("%s has no key %s", path, key)
	}
	return value, nil
}

// fileContent returns the text of a file directly in dir, without trailing newlines.
func (p provider) fileContent(dir, name string) (string, error) {
	if err := p.checkPath(dir); err != nil {
		return "", err
	}
	if name != filepath.Base(name) {
		return "", errors.New("DirectoryConfigProvider reads only files directly in the directory; write ${PROVIDER:DIRECTORY:FILE}")
	}
	text, err := ReadFile(dir + string(filepath.Separator) + name) // Join would resolve ".." before symbolic links
	return strings.TrimRight(text, "\r\n"), err
}

// checkPath applies allowed.paths. As in Kafka 4, it resolves symbolic links first.
func (p provider) checkPath(path string) error {
	if path == "" {
		return errors.New("has a placeholder without a path; write ${PROVIDER:PATH:KEY}")
	}
	if p.allowedPaths == "" {
		return nil
	}
	key := p.prefix + "param.allowed.paths"
	target, err := realPath(path)
	if err != nil {
		return fmt.Errorf("has a placeholder whose path does not exist or is outside %s", key)
	}
	allowed := false
	for entry := range strings.SplitSeq(strings.TrimRight(p.allowedPaths, ","), ",") {
		entry = strings.TrimSpace(entry)
		dir, err := realPath(entry)
		if err != nil || !filepath.IsAbs(entry) {
			return fmt.Errorf("%s: %s is not an absolute path that exists", key, input.Quote(entry))
		}
		relative, err := filepath.Rel(dir, target)
		allowed = allowed || err == nil && filepath.IsLocal(relative)
	}
	if !allowed {
		return fmt.Errorf("%s is outside %s", path, key)
	}
	return nil
}

func realPath(path string) (string, error) {
	if !filepath.IsAbs(path) {
		dir, err := os.Getwd()
		if err != nil {
			return "", err
		}
		path = dir + string(filepath.Separator) + path
	}
	return filepath.EvalSymlinks(path)
}

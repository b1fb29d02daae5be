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
	"kafka-retention-exporter/connection/clientoptions"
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
	warn   func(key, text string)
}

func newProviders(file *options, env login.Lookup) providers {
	all := providers{map[string]provider{}, env, file.warn}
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
	case kafkaProviders + "EnvVarConfigProvider": // Strimzi's ignores a path too
		if path != "" {
			all.warn(p.prefix+"class", "takes no path, so the one in a placeholder is ignored; write ${"+name+":NAME}")
		}
	}
	return p.variable(key, all.env)
}

// classUnion matches a character class with another inside it, such as [A-Z[0-9]]. Java reads that as their union.
var classUnion = regexp.MustCompile(`(\[[^\[\]&]*)\[([^\[\]^:][^\[\]]*)\]([^\]&]*\])`)

// allows reports whether a variable matches allowlist.pattern, as Go or as Java reads it.
func (p provider) allows(name string) (bool, error) {
	flat := p.allowedVariables
	for classUnion.MatchString(flat) {
		flat = classUnion.ReplaceAllString(flat, "$1$2$3")
	}
	if _, err := input.PatternSize(flat); err != nil { // by itself, because a stray ) would end the group below
		return false, err
	}
	return regexp.MatchString("^(?:"+p.allowedVariables+"|"+flat+")$", name)
}

func (p provider) variable(name string, env login.Lookup) (string, error) {
	key := p.prefix + "param.allowlist.pattern"
	switch allowed, err := p.allows(name); {
	case err != nil, strings.Contains(p.allowedVariables, "&&"): // Go would allow more than Java's intersection does
		return "", fmt.Errorf("%s is invalid or has syntax of Java's own, such as a lookahead; write a pattern such as KAFKA_.*", key)
	case p.allowedVariables == "":
		return "", fmt.Errorf("environment variable %s does not match %s, which is empty and so allows nothing; remove it to allow all", name, key)
	case !allowed:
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

// fileContent returns the text of a file in or below dir, without trailing newlines.
func (p provider) fileContent(dir, name string) (string, error) {
	path := name
	if dir != "" {
		path = dir + string(filepath.Separator) + name // Join would resolve ".." before symbolic links
	}
	// As in Kafka, a file directly in an allowed directory may be a link to anywhere.
	checked := path
	if name == filepath.Base(name) {
		checked = dir
	}
	if err := p.checkPath(checked); err != nil {
		return "", err
	}
	text, err := ReadFile(path)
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
	for _, dir := range p.allowedDirectories() {
		if relative, err := filepath.Rel(dir, target); err == nil && filepath.IsLocal(relative) {
			return nil
		}
	}
	return fmt.Errorf("%s is outside %s", path, key)
}

// allowedDirectories returns the real paths of the entries of allowed.paths that exist. Commas separate the entries,
// and so do spaces unless they are part of a path that exists.
func (p provider) allowedDirectories() (dirs []string) {
	for entry := range strings.SplitSeq(p.allowedPaths, ",") {
		paths := []string{strings.TrimSpace(entry)}
		if _, err := os.Stat(paths[0]); err != nil {
			paths = strings.Fields(entry)
		}
		for _, path := range paths {
			if dir, err := realPath(path); err == nil {
				dirs = append(dirs, dir)
			}
		}
	}
	return dirs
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

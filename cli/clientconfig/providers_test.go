package clientconfig

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// providerFiles returns a directory with a secret as Kubernetes mounts it, and one outside of that.
func providerFiles(t *testing.T) string {
	t.Helper()
	root := t.TempDir()
	for name, text := range map[string]string{
		"my secrets/..data/password": "hush\n",
		"my secrets/all.properties":  "spaces=hush  \nsasl.password=a\\\\b\nnested=${p:SECRET}\nempty=\nlong: a\\\n  b\n",
		"my secrets-2/password":      "other",
		"outside/all.properties":     "key=other",
	} {
		path := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for name, target := range map[string]string{"my secrets/password": "..data/password", "my secrets/out": "../outside", "link": "my secrets"} {
		if err := os.Symlink(target, filepath.Join(root, name)); err != nil {
			t.Fatal(err)
		}
	}
	return root
}

func TestPlaceholdersResolveAsInKafkaOrAreRefused(t *testing.T) {
	const (
		file, dir, variable = kafkaProviders + "FileConfigProvider", kafkaProviders + "DirectoryConfigProvider", kafkaProviders + "EnvVarConfigProvider"
		secrets, paths      = "ROOT/my secrets", "allowed.paths="
	)
	root := providerFiles(t)
	lookup := func(name string) (string, bool) { return "hush", name == "SECRET" }
	for name, c := range map[string]struct{ class, param, value, want, refusal string }{
		"trailing spaces":           {file, "", "${p:" + secrets + "/all.properties:spaces}", "hush  ", ""},
		"escapes in any key":        {file, "", "${p:" + secrets + "/all.properties:sasl.password}", `a\b`, ""},
		"continued line":            {file, "", "${p:" + secrets + "/all.properties:long}", "ab", ""},
		"no second expansion":       {file, "", "${p:" + secrets + "/all.properties:nested}", "${p:SECRET}", ""},
		"empty value":               {file, "", "${p:" + secrets + "/all.properties:empty}", "", ""},
		"missing key":               {file, "", "${p:" + secrets + "/all.properties:other}", "", "has no key other"},
		"no path":                   {dir, "", "${p:password}", "", "without a path"},
		"file in a subdirectory":    {dir, "", "${p:" + secrets + ":..data/password}", "hush", ""},
		"subdirectory outside":      {dir, paths + secrets, "${p:" + secrets + ":out/all.properties}", "", "is outside"},
		"parent directory":          {dir, paths + secrets, "${p:" + secrets + ":../my secrets-2/password}", "", "is outside"},
		"allowed, with a space":     {dir, paths + "ROOT/outside," + secrets, "${p:" + secrets + ":password}", "hush", ""},
		"allowed through a link":    {dir, paths + "ROOT/link", "${p:" + secrets + ":password}", "hush", ""},
		"allowed file":              {file, paths + secrets + "/all.properties", "${p:ROOT/link/all.properties:long}", "ab", ""},
		"same prefix":               {dir, paths + secrets, "${p:" + secrets + "-2:password}", "", "is outside config.providers.p.param.allowed.paths"},
		"link to the outside":       {file, paths + secrets, "${p:" + secrets + "/out/all.properties:key}", "", "is outside"},
		"parent of a link":          {dir, paths + secrets, "${p:" + secrets + "/out/../my secrets-2:password}", "", "is outside"},
		"relative allowed path":     {dir, paths + ".", "${p:" + secrets + ":password}", "", "is outside"},
		"missing allowed path":      {dir, paths + secrets + ",ROOT/none", "${p:" + secrets + ":password}", "hush", ""},
		"only a missing path":       {dir, paths + "ROOT/none", "${p:" + secrets + ":password}", "", "is outside"},
		"list without a path":       {dir, paths + ",", "${p:" + secrets + ":password}", "", "is outside"},
		"several placeholders":      {variable, "", "${p:SECRET}-${p::SECRET}", "hush-hush", ""},
		"no provider's name":        {variable, "", "${a b:c}", "${a b:c}", ""},
		"variable with a path":      {variable, "", "${p:path:SECRET}", "hush", ""},
		"union":                     {variable, "allowlist.pattern=[A-D[E-Z]]+", "${p:SECRET}", "hush", ""},
		"union that does not match": {variable, "allowlist.pattern=[A-D[E-R]]+", "${p:SECRET}", "", "does not match"},
		"pattern":                   {variable, "allowlist.pattern=SEC|SECRET", "${p:SECRET}", "hush", ""},
		"pattern matches a part":    {variable, "allowlist.pattern=SEC", "${p:SECRET}", "", "does not match config.providers.p.param.allowlist.pattern"},
		"empty pattern":             {variable, "allowlist.pattern=", "${p:SECRET}", "", "does not match"},
		"lookahead":                 {variable, "allowlist.pattern=(?!AWS).*", "${p:SECRET}", "", "allowlist.pattern is invalid"},
		"intersection":              {variable, "allowlist.pattern=[A-Z&&[^S]]*.*", "${p:SECRET}", "", "allowlist.pattern is invalid"},
		"too large":                 {variable, "allowlist.pattern=.*" + strings.Repeat("a{1000}", 60), "${p:SECRET}", "", "allowlist.pattern is invalid"},
		"no class":                  {"", "", "${p:SECRET}", "", "config.providers.p.class is not set"},
		"Strimzi's variables":       {"io.strimzi.kafka.EnvVarConfigProvider", "", "${p:SECRET}", "hush", ""},
		"Strimzi's secrets":         {"io.strimzi.kafka.KubernetesSecretConfigProvider", "", "${p:ns/user:password}", "", "KubernetesSecretConfigProvider is not supported; mount the Secret"},
		"MSK's secrets":             {"com.amazonaws.kafka.config.providers.SecretsManagerConfigProvider", "region=eu-west-1", "${p:msk:password}", "", "SecretsManagerConfigProvider is not supported; put"},
		"MSK's, declared, unused":   {"com.amazonaws.kafka.config.providers.S3ImportConfigProvider", "region=eu-west-1", "text", "text", ""},
	} {
		t.Run(name, func(t *testing.T) {
			text := "config.providers=p\nconfig.providers.p.class=" + c.class + "\nclient.id=<" + c.value + ">\n"
			if c.param != "" {
				text += "config.providers.p.param." + c.param
			}
			got, err := Parse(strings.ReplaceAll(text, "ROOT", root), lookup)
			switch {
			case c.refusal == "" && (err != nil || got.ClientID != "<"+c.want+">"):
				t.Errorf("have %q, %v; want %q", got.ClientID, err, c.want)
			case c.refusal != "" && (err == nil || !strings.Contains(err.Error(), c.refusal)):
				t.Errorf("have %q, %v; want an error with %q", got.ClientID, err, c.refusal)
			}
		})
	}
}

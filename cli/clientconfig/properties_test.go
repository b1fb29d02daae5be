package clientconfig

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// test/inputs/security compares such files with the real clients. Only UTF-8 in a Java file is read differently.
func TestPasswordIsReadAsTheRealClientReadsIt(t *testing.T) {
	const user = plain + `username="u" `
	for name, c := range map[string]struct{ text, want string }{
		"continued key":             {strings.Replace(user, "jaas.", "jaas.\\\n  ", 1) + `password="a";`, "a"},
		"continued value":           {user + "password=\"a\\\r\n  #b\";\\", "a#b"},
		"comment is not continued":  {"# a \\\n" + user + `password="a";`, "a"},
		"surrogate pair":            {user + `password="\ud83d\uDD11";`, "🔑"},
		"escaped backslash":         {user + `password="\\\\ud83d\\\\udd11";`, `\ud83d\udd11`},
		"ISO 8859-1":                {user + "password=\"\xe4\";", "ä"},
		"UTF-8 in a Java file":      {user + "\\\n" + `password="ä";`, "ä"},
		"UTF-8 with a mark":         {"\ufeff" + user + `password="ä";`, "ä"},
		"UTF-8 for librdkafka":      {saslSSL + "sasl.mechanisms=PLAIN\nsasl.username=u\nsasl.password=ä\u00a0b", "ä\u00a0b"},
		"no-break spaces around it": {saslSSL + "sasl.mechanisms=PLAIN\nsasl.username=u\nsasl.password=\u00a0ä \u00a0 ", "ä"},
		"JAAS comment after a word": {user + `password=a/*b*/;`, "a"},
		"JAAS comment over lines":   {user + `/* a\nb */ // password="b"\n password="a";`, "a"},
		"JAAS name in quotes":       {user + `"password"="a";`, "a"},
	} {
		path := filepath.Join(t.TempDir(), "client.properties")
		if err := os.WriteFile(path, []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		text, err := ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := Parse(text, env); err != nil || got.SASL.Password != c.want {
			t.Errorf("%s: have %q, %v; want %q", name, got.SASL.Password, err, c.want)
		}
	}
}

func TestJavaCredentialsOutsideASCIIGetAWarning(t *testing.T) {
	const user = plain + `username="u" `
	for name, c := range map[string]struct{ text, wantKey string }{
		"JAAS password":      {user + `password="hushä";`, "sasl.jaas.config"},
		"store password":     {user + "password=\"hush\";\nssl.truststore.password=hushà", "ssl.truststore.password"},
		"ASCII":              {user + `password="hush";`, ""},
		"escape":             {user + `password="hush\u00e4";`, ""},
		"ISO 8859-1":         {user + "password=\"hush\xe4\";", "sasl.jaas.config"},
		"byte order mark":    {"\ufeff" + user + `password="hushä";`, "sasl.jaas.config"},
		"librdkafka":         {saslSSL + "sasl.mechanisms=PLAIN\nsasl.username=u\nsasl.password=hushä", ""},
		"another client key": {user + "password=\"hush\";\nschema.registry.ssl.key.password=hushä", ""},
	} {
		path := filepath.Join(t.TempDir(), "client.properties")
		if err := os.WriteFile(path, []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		text, err := ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		got, err := Parse(text, env)
		warnings := strings.Join(got.Warnings, "\n")
		key, _, _ := strings.Cut(warnings, " has characters")
		if err != nil || key != c.wantKey || strings.Contains(warnings, "hush") {
			t.Errorf("%s: have %q, %v; want a warning for %q", name, warnings, err, c.wantKey)
		}
	}
}

func TestCurlyQuotesInAFileAreRefused(t *testing.T) {
	path := filepath.Join(t.TempDir(), "client.properties")
	if err := os.WriteFile(path, []byte(plain+`username="u" password=“a”;`), 0o600); err != nil {
		t.Fatal(err)
	}
	text, err := ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Parse(text, env); err == nil || !strings.Contains(err.Error(), "straight quotes") {
		t.Errorf("have %v", err)
	}
}

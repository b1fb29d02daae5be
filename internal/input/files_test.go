package input

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func decode(data string) (string, error) {
	text, err := Text([]byte(data))
	return string(text), err
}

func TestBadEncodingsAreNamed(t *testing.T) {
	rejects(t, decode, "line 2: the encoding", "a\nhush\xe9")
	rejects(t, decode, "UTF-32", "\xff\xfe\x00\x00a\x00\x00\x00")
	rejects(t, decode, "UTF-16 without a byte order mark", "a\x00b\x00", "\x00a\x00b")
	rejects(t, decode, "binary", "hush\x00")
	rejects(t, decode, "gzip", "\x1f\x8b\x08\x00")
}

func TestLimits(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	if _, err := ReadFile(path, KiB); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("missing file: %v", err)
	}
	if err := os.WriteFile(path, []byte("1234"), 0o600); err != nil {
		t.Fatal(err)
	}
	upTo := func(limit Limit) func(string) ([]byte, error) {
		return func(path string) ([]byte, error) { return ReadTextFile(path, limit) }
	}
	accepts(t, upTo(4), []byte("1234"), path)
	rejects(t, upTo(3), path+": too large: the limit is 3 bytes", path)
	rejects(t, upTo(MiB), "is a directory", filepath.Dir(path))
	for name, response := range map[string]*http.Response{
		"endless":   {ContentLength: -1, Body: io.NopCloser(rand.Reader)},
		"announced": {ContentLength: 2000}, // must not be read
	} {
		if _, err := ReadBody(response, KiB); !errors.Is(err, ErrTooLarge) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// flatYAML returns the scalar fields of all documents as key=value.
func flatYAML(text string) (pairs []string, err error) {
	documents, err := YAML([]byte(text))
	for _, document := range documents {
		fields, err := Fields(document)
		if err != nil {
			return nil, err
		}
		for _, f := range fields {
			value, err := Scalar(f.Value)
			if err != nil {
				return nil, f.Wrap(err)
			}
			pairs = append(pairs, f.Key+"="+value)
		}
	}
	return pairs, err
}

func TestYAML(t *testing.T) {
	accepts(t, flatYAML, []string{"a=01", "b=01"}, "---\na: 01\n---\nb: 01\n---\n", "a: &x 01\nb: *x", "<<: {a: 2, b: 01}\na: 01")
	bomb := "a0: &a0 [x]\n"
	for i := range 30 {
		bomb += fmt.Sprintf("a%d: &a%[1]d [%s]\n", i+1, strings.Repeat(fmt.Sprintf("*a%d,", i), 9))
	}
	rejects(t, flatYAML, "aliases are expanded", bomb, "a: &a [*a]")
	rejects(t, flatYAML, "single quotes", "a: *hush", "a: *.dlq", `a: "\."`, "a: !hush")
	rejects(t, flatYAML, "code fence", "```yaml\na: 1\n```")
	rejects(t, flatYAML, "line 2 has a no-break space", "a: 1\nb:\u00a02\nc: 3", "a:\n  b:\u00a02")
	rejects(t, flatYAML, "not tabs", "a:\n\tb: 1")
	rejects(t, flatYAML, "line 2: a: already set on line 1", "a: 1\na: 2")
	rejects(t, flatYAML, "line 1: a: is blank", "a:")
	rejects(t, flatYAML, "template", "{{ .Values.a }}")
}

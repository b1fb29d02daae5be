package input

import (
	"strings"
	"testing"
	"time"
	"unicode/utf8"
)

func errorOf[T any](_ T, err error) error { return err }

// FuzzValues checks that every error is one line with a form that works, and that a duration never
// differs from Go's reading.
func FuzzValues(f *testing.F) {
	for _, seed := range []string{"1h30.5m", "PT1H", "10GiB/s", "60%", "1e+06", "2026-01-31T12:00:00+0000", "SSL://a:1,[::1]:2", "*.dlq"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		d, durationErr := Duration(text)
		// Go truncates each term to nanoseconds.
		if want, err := time.ParseDuration(text); err == nil && durationErr == nil && (d-want).Abs() > time.Duration(len(text)) {
			t.Errorf("got %v, want %v", d, want)
		}
		for _, err := range []error{
			durationErr, errorOf(Millis(text)), errorOf(Size(text)), errorOf(Rate(text)), errorOf(Share(text)),
			errorOf(Factor(text)), errorOf(Count(text)), errorOf(Switch(text)), errorOf(Time(text)),
			errorOf(Addresses(text)), errorOf(ListenAddress(text)), errorOf(URL(text)), errorOf(Pattern(text)),
		} {
			if err != nil && (!strings.Contains(err.Error(), "; want ") || strings.ContainsAny(err.Error(), "\n\x1b")) {
				t.Errorf("error %q", err)
			}
		}
	})
}

// FuzzFiles checks that decoded text is normalized and that no YAML causes a panic.
func FuzzFiles(f *testing.F) {
	for _, seed := range []string{"\ufeffa: 1\r\n", "\xff\xfea\x00:\x00", "\xff\xfe\xff\xfea\x00", "<<: &x {a: 1}\nb: *x\n---\n- c"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, data string) {
		text, _ := decode(data)
		if strings.HasPrefix(text, "\ufeff") || !utf8.ValidString(text) || strings.ContainsAny(text, "\r\x00") {
			t.Errorf("decoded to %q", text)
		}
		_, _ = flatYAML(data)
	})
}

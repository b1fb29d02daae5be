package login_test

import (
	"strings"
	"testing"

	"kafka-retention-exporter/collector/login"
)

func TestLastSecretIsUsedWhileItsFileIsEmpty(t *testing.T) {
	for _, s := range []login.Settings{
		{Mechanism: "PLAIN", Username: "u", PasswordFile: file(t, "first")},
		{Mechanism: "OAUTHBEARER", TokenFile: file(t, "first")},
	} {
		mechanism, err := login.New(s, environment())
		if err != nil {
			t.Fatal(err)
		}
		for _, step := range []struct{ text, want string }{{"", "first"}, {"second", "second"}, {"", "second"}} {
			rewrite(t, s.PasswordFile+s.TokenFile, step.text)
			if _, sent, err := mechanism.Authenticate(t.Context(), "b:1"); err != nil || !strings.Contains(string(sent), step.want) {
				t.Errorf("%s, file %q: sent %q, %v; want %s", s.Mechanism, step.text, sent, err, step.want)
			}
		}
	}
}

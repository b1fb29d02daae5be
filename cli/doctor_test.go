package cli

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"kafka-retention-exporter/test/helpers/kfaketest"
	"kafka-retention-exporter/test/helpers/tier"
)

func TestDoctorCommand(t *testing.T) {
	tier.Run(t)
	cluster := kfaketest.Start(t, kfake.EnableSASL(), kfake.EnableACLs(), kfake.User("PLAIN", "monitor", "sesame"))
	env := func(name string) (string, bool) {
		value, ok := map[string]string{"KAFKA_SASL_PASSWORD": "sesame"}[name]
		return value, ok
	}
	policy := filepath.Join(t.TempDir(), "protect.yml")
	if err := os.WriteFile(policy, []byte("state_topic: state\nrules: [{topic: a, group: b, max_retention_ms: 9d, max_duration: 1d}]"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		flags string
		exit  int
		want  string
	}{
		{"--output=json", 1, `"cause": "sasl_required"`},
		{"--kafka.sasl.mechanism=PLAIN --kafka.sasl.username=monitor", 1, "--allow-principal User:monitor "},
		{"--policy=" + policy, 1, "skipped  protect"},
		{"--policy=absent.yml", 2, "absent.yml"},
		{"--policy=", 2, "policy"},
		{"--no-such-flag", 2, "no-such-flag"},
		{"--kafka.tls.enabled --kafka.tls.ca-file=absent.pem", 2, "absent.pem"},
	} {
		var out strings.Builder
		exit := Run(t.Context(), strings.Fields("doctor --kafka.brokers="+cluster.ListenAddrs()[0]+" "+c.flags), env, &out, &out)
		if exit != c.exit || !strings.Contains(out.String(), c.want) || strings.Contains(out.String(), "sesame") {
			t.Errorf("%s: exit code %d, want %d and %q in:\n%s", c.flags, exit, c.exit, c.want, &out)
		}
	}
}

func TestDoctorNamesARequiredGroupThatDoesNotExist(t *testing.T) {
	tier.Run(t)
	t.Parallel()
	args := []string{"doctor", "--kafka.brokers=" + kfaketest.Start(t).ListenAddrs()[0]}
	noVariables := func(string) (string, bool) { return "", false }
	usual := Run(t.Context(), args, noVariables, io.Discard, io.Discard)
	for text, want := range map[string]string{"[{group: [biling], required: true}]": `requires the group "biling"`, "[{": "not checked"} {
		overrides := filepath.Join(t.TempDir(), "overrides.yml")
		if err := os.WriteFile(overrides, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		if exit := Run(t.Context(), append(args, "--alerts.overrides="+overrides), noVariables, &out, &out); exit != usual || !strings.Contains(out.String(), want) {
			t.Errorf("exit code %d, want %d and %q in:\n%s", exit, usual, want, &out)
		}
	}
}

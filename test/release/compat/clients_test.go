package compat

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"kafka-retention-exporter/cli/clientconfig"
	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/tier"
)

// expectation is a comment in a client file that gives a text of its warning, or the password that it must yield.
var expectation = regexp.MustCompile(`(?m)^# (Warning|Password): (.*)$`)

// TestClientFiles checks client files that worked with a release. A file for Kerberos has its krb5.conf beside it.
func TestClientFiles(t *testing.T) {
	tier.Run(t)
	binary := endtoend.Build(t)
	t.Chdir("testdata/clients")
	t.Setenv("CLIENT_PASSWORD", "secret")
	files, err := filepath.Glob("*.properties")
	if err != nil || len(files) == 0 {
		t.Fatalf("no client files: %v", err)
	}
	for _, file := range files {
		t.Run(file, func(t *testing.T) {
			args := []string{"--config.check", "--kafka.brokers=one:9092", "--command-config=" + file}
			if name, _ := strings.CutSuffix(file, ".properties"); strings.HasPrefix(name, "kerberos") {
				args = append(args, "--kafka.sasl.krb5-file="+name+".conf", "--kafka.sasl.password-file=secrets/app/password")
			}
			out, err := exec.CommandContext(t.Context(), binary, args...).CombinedOutput()
			if err != nil {
				t.Fatalf("%v\n%s", err, out)
			}
			text := string(read(t, file))
			config, err := clientconfig.Parse(text, os.LookupEnv)
			must(t, err)
			for _, want := range expectation.FindAllStringSubmatch(text, -1) {
				if want[1] == "Warning" && !strings.Contains(string(out), want[2]) || want[1] == "Password" && config.SASL.Password != want[2] {
					t.Errorf("want the %s %q; the password is %q, and the output is\n%s", want[1], want[2], config.SASL.Password, out)
				}
			}
		})
	}
}

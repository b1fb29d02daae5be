package kafka

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// brokerEnv is the environment variable that lets tests start real brokers.
const brokerEnv = "KRE_BROKER"

// Require skips the test unless KRE_BROKER=1. If that is set, missing Java or Maven fails the test.
func Require(t testing.TB) {
	t.Helper()
	if os.Getenv(brokerEnv) != "1" {
		t.Skipf("needs a real broker: runs in test/full, or with %s=1", brokerEnv)
	}
	var missing []string
	for _, need := range []struct{ program, debian string }{{"java", "default-jre-headless"}, {"mvn", "maven"}} {
		if _, err := exec.LookPath(need.program); err != nil {
			missing = append(missing, need.debian)
		}
	}
	if len(missing) > 0 {
		t.Fatalf("%s=1 asks for real brokers, but programs are missing: apt-get install %s", brokerEnv, strings.Join(missing, " "))
	}
}

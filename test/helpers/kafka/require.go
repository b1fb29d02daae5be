package kafka

import (
	"os"
	"os/exec"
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
	for _, program := range []string{"java", "mvn"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Fatalf("%s=1 asks for real brokers, which need Java 25 and Maven 3.10: %v", brokerEnv, err)
		}
	}
}

package cli

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/test/helpers/locked"
	"kafka-retention-exporter/test/helpers/wait"
)

// repoRoot is the repository's root, relative to this package.
const repoRoot = "../"

// testTimeout is reached only if the program hangs.
const testTimeout = time.Minute

// Without a reachable broker the program serves metrics, logs the cause once and exits cleanly.
func TestServeWithUnreachableCluster(t *testing.T) {
	const secret = "do-not-print-me"
	address := freeAddress(t)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var log locked.Buffer
	exit := make(chan int, 1)
	env := func(name string) (string, bool) { return secret, name == login.PasswordVariable }
	go func() {
		exit <- Run(ctx, []string{
			"--kafka.brokers=" + freeAddress(t), "--web.listen-address=" + address, "--poll.interval=200ms",
			"--kafka.sasl.mechanism=PLAIN", "--kafka.sasl.username=monitor",
		}, env, io.Discard, &log)
	}()
	page := awaitBody(t, "http://"+address+"/metrics", func(page string) bool {
		return strings.Contains(page, `kafka_retention_poll_failures_total{stage="metadata"}`) && !strings.Contains(page, "kafka_retention_polls_total 0\n")
	})
	for _, want := range []string{"kafka_retention_up 0\n", "kafka_retention_build_info{", "go_goroutines ", "process_start_time_seconds "} {
		if !strings.Contains(page, want) {
			t.Errorf("/metrics lacks %q", want)
		}
	}
	// If SIGHUP were not ignored, it would kill the test process.
	if self, err := os.FindProcess(os.Getpid()); err != nil || self.Signal(syscall.SIGHUP) != nil {
		t.Fatal("send SIGHUP:", err)
	}
	stop()
	select {
	case code := <-exit:
		if code != 0 {
			t.Errorf("exit %d: %s", code, log.String())
		}
	case <-time.After(testTimeout):
		t.Fatal("the program did not exit")
	}
	if n := strings.Count(log.String(), "Poll incomplete"); n != 1 {
		t.Errorf("the cause was logged %d times, want 1:\n%s", n, log.String())
	}
	if strings.Contains(log.String()+page, secret) {
		t.Error("the log or the metrics contain the password")
	}
}

func TestAddressInUseIsFatal(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	var log locked.Buffer
	address := taken.Addr().String()
	code := Run(t.Context(), []string{"--kafka.brokers=" + freeAddress(t), "--web.listen-address=" + address, "--log.level=error"}, emptyEnv, io.Discard, &log)
	if want := fmt.Sprintf("%s: listen tcp %s: bind: address already in use\n", program, address); code != 1 || !strings.HasSuffix(log.String(), want) {
		t.Errorf("exit %d, %q; want 1, %q", code, log.String(), want)
	}
}

func TestVersionAndHelpExitWithZero(t *testing.T) {
	for _, flag := range []string{"--version", "--help", "-h"} {
		var out strings.Builder
		if code := Run(t.Context(), []string{flag}, emptyEnv, &out, io.Discard); code != 0 || !strings.Contains(out.String(), program) {
			t.Errorf("%s: exit %d, %q", flag, code, out.String())
		}
	}
}

// awaitBody fetches url until wanted accepts the body.
func awaitBody(t *testing.T, url string, wanted func(string) bool) (page string) {
	t.Helper()
	wait.NoError(t, testTimeout, func() error {
		response, err := http.Get(url)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		body, err := io.ReadAll(response.Body)
		if page = string(body); err == nil && !wanted(page) {
			return fmt.Errorf("%s has the body:\n%s", url, page)
		}
		return err
	})
	return page
}

// freeAddress returns an unused loopback address.
func freeAddress(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	return l.Addr().String()
}

func TestVersionFallsBackOnBuildInfo(t *testing.T) {
	SetVersion("## 1.2.3 (2027-01-01, commit 0123abc)")
	if _, out, _ := runCLI(t, "--version"); !regexp.MustCompile(`, version 1\.2\.3\+\S+ \(branch`).MatchString(out) {
		t.Errorf("no version in %q", out)
	}
}

func emptyEnv(string) (string, bool) { return "", false }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

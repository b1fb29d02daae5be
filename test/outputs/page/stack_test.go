package page

import (
	"bufio"
	"net"
	"net/url"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/build"
)

// This only takes the screenshot of Prometheus for the docs. examples/stack has its own tests.
func TestStackScreenshot(t *testing.T) {
	if !*update {
		t.Skip("takes a screenshot of examples/stack; run with go test -run Stack -update")
	}
	b := openTab(t)
	b.size(1280, 1000)
	// Debian's package has its pages under /classic.
	b.open(startStack(t) + "/classic/graph?" + url.Values{
		"g0.expr": {`sum by (consumergroup, alertname, severity) (ALERTS{alertstate="firing", consumergroup!=""})`}, "g0.tab": {"1"},
		"g1.expr": {`kafka_retention_verdict_deadline_timestamp_seconds - time() < Inf`}, "g1.tab": {"0"}, "g1.range_input": {"1m"}, "g1.step_input": {"1"},
	}.Encode())
	b.await(`document.querySelectorAll("svg path").length > 0 && document.body.innerText.includes("KafkaRetentionLossPredicted")`)
	writePNG(t, "../../../examples/stack/prometheus.png", b.screenshot(true))
}

// startStack starts the example stack, waits until an alert pages and returns Prometheus' URL.
func startStack(t *testing.T) (prometheus string) {
	t.Helper()
	binary := build.Program(t, build.Exporter+"/examples/stack")
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	listen := free.Addr().String()
	_ = free.Close()
	stack := exec.Command(binary, "--prometheus="+listen)
	out, err := stack.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := stack.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = stack.Process.Signal(os.Interrupt)
		_ = stack.Wait()
	})
	late := time.AfterFunc(3*time.Minute, func() { _ = stack.Process.Signal(os.Interrupt) })
	defer late.Stop()
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if strings.Contains(lines.Text(), "[page]") {
			return "http://" + listen
		}
	}
	t.Fatal("no alert paged")
	return ""
}

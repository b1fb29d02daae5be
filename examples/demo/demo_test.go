package main

import (
	"bufio"
	"context"
	"io"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"kafka-retention-exporter/examples/world"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/build"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wait"
)

// The demo runs in real time, so this test needs an idle machine.

// demo is a running demo binary.
type demo struct {
	t       *testing.T
	url     string
	started time.Time
	command *exec.Cmd
	ended   chan error

	mu    sync.Mutex
	lines []string
}

func startDemo(t *testing.T, args ...string) *demo {
	binary := build.Program(t, build.Exporter+"/examples/demo")
	d := &demo{t: t, started: time.Now(), command: exec.Command(binary, append(args, "--web.listen-address=127.0.0.1:0")...), ended: make(chan error, 1)}
	out, err := d.command.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	d.command.Stderr = d.command.Stdout
	if err := d.command.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = d.command.Process.Kill()
		d.mu.Lock()
		defer d.mu.Unlock()
		if t.Failed() {
			t.Log(strings.Join(d.lines, "\n"))
		}
	})
	go d.read(out)
	d.url = d.await(10*time.Second, regexp.MustCompile(`(http://\S+) \(status page\)`))[1]
	return d
}

func (d *demo) read(out io.Reader) {
	scanner := bufio.NewScanner(out)
	for scanner.Scan() {
		d.mu.Lock()
		d.lines = append(d.lines, scanner.Text())
		d.mu.Unlock()
	}
	d.ended <- d.command.Wait()
}

// await waits for a line of output.
func (d *demo) await(timeout time.Duration, pattern *regexp.Regexp) []string {
	d.t.Helper()
	var found []string
	wait.Until(d.t, timeout, "a line matches "+pattern.String(), func() bool {
		d.mu.Lock()
		defer d.mu.Unlock()
		if i := slices.IndexFunc(d.lines, pattern.MatchString); i >= 0 {
			found = pattern.FindStringSubmatch(d.lines[i])
		}
		return found != nil
	})
	return found
}

func (d *demo) get(path string) (status int, body string) {
	d.t.Helper()
	ctx, cancel := context.WithTimeout(d.t.Context(), 10*time.Second)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, d.url+path, nil)
	if err != nil {
		d.t.Fatal(err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		d.t.Fatal(err)
	}
	defer response.Body.Close()
	all, err := io.ReadAll(response.Body)
	if err != nil {
		d.t.Fatal(err)
	}
	return response.StatusCode, string(all)
}

// awaitForecasts waits for the first finite loss time on /metrics.
func (d *demo) awaitForecasts() {
	d.t.Helper()
	finite := regexp.MustCompile(`(?m)^kafka_retention_group_loss_timestamp_seconds\{.*\} [0-9]`)
	for time.Since(d.started) < time.Minute {
		if _, page := d.get("/metrics"); finite.MatchString(page) {
			d.t.Logf("first forecast %.1f s after the start", time.Since(d.started).Seconds())
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
	d.t.Fatal("no forecast on /metrics a minute after the start")
}

// awaitLoss waits until a group loses records. It returns the forecast from leadTime earlier and
// when the loss was first seen.
func (d *demo) awaitLoss(group string) (forecast, seen model.Instant) {
	d.t.Helper()
	var history []sample
	for time.Since(d.started) < 2*time.Minute {
		pairs, err := fetchForecasts(d.t.Context(), d.url+"/api/v1/forecasts")
		if err != nil {
			d.t.Fatal(err)
		}
		for _, p := range pairs {
			if p.Group != group || p.Loss == nil {
				continue
			}
			if !p.lost() {
				history = append(history, sample{model.InstantOf(time.Now()), p.Loss})
				continue
			}
			for _, s := range history {
				if s.at <= p.Loss.Add(-model.MillisOf(leadTime)) {
					forecast = s.loss.Instant
				}
			}
			return forecast, p.Loss.Instant
		}
		time.Sleep(200 * time.Millisecond)
	}
	d.t.Fatalf("group %s lost nothing in two minutes", group)
	return 0, 0
}

func TestLossComesWhenItWasForecast(t *testing.T) {
	tier.Full(t)
	d := startDemo(t)
	d.awaitForecasts()
	for _, path := range []string{"/-/ready", "/-/healthy", "/", "/metrics", "/api/v1/forecasts"} {
		if status, _ := d.get(path); status != http.StatusOK {
			t.Errorf("%s: status %d", path, status)
		}
	}
	forecast, seen := d.awaitLoss("exports")
	if forecast == 0 {
		t.Fatal("no forecast half a minute before the loss")
	}
	for group, want := range map[string]string{"analytics": "falling behind", "search": "catching up"} {
		if _, page := d.get("/?q=" + group); !strings.Contains(page, "</svg>"+want) {
			t.Errorf("%s is not %s on:\n%s", group, want, page)
		}
	}
	// The deletion happened at most one poll interval before it was seen.
	check := model.MillisOf(world.CheckInterval)
	earliest, latest := seen.Add(-model.MillisOf(world.PollInterval)).Add(-check), seen.Add(check)
	t.Logf("loss seen at %v, forecast half a minute earlier: %v", seen, forecast)
	if forecast < earliest || forecast > latest {
		t.Errorf("forecast %v is more than one check interval from the loss seen at %v", forecast, seen)
	}
	line := d.await(5*time.Second, regexp.MustCompile(`^exports lost at .* said .* \(off by (\S+) s\)$`))
	if off, err := strconv.ParseFloat(line[1], 64); err != nil || off > world.CheckInterval.Seconds() {
		t.Errorf("unexpected output %q (%v)", line[0], err)
	}
	d.await(5*time.Second, regexp.MustCompile(`^\$ kafka-retention-exporter recover exports --from=`))
	d.await(5*time.Second, regexp.MustCompile(`^orders +0 +\d+ +\d+ +below log start `))
	d.await(5*time.Second, regexp.MustCompile(`^Nothing was changed\. Do not start the consumers yet\.`))
	d.await(5*time.Second, regexp.MustCompile(`^\$ kafka-retention-exporter rollback --from=`))
	d.await(5*time.Second, regexp.MustCompile(`^payments +retention.ms +10m +1m .* safe$`))
	d.stop()
}

func TestProtectedGroupLosesNothing(t *testing.T) {
	tier.Full(t)
	d := startDemo(t, "--protect")
	d.await(time.Minute, regexp.MustCompile(`^protect changed the retention from 1m0s`))
	d.await(2*time.Minute, regexp.MustCompile(`^protect changed the retention from \S+ to 1m0s`))
	pairs, err := fetchForecasts(t.Context(), d.url+"/api/v1/forecasts")
	if err != nil || len(pairs) != 2 || pairs[0].Lost+pairs[1].Lost != 0 {
		t.Errorf("%+v, %v", pairs, err)
	}
	d.stop()
}

// stop sends SIGINT and expects a clean exit, and no log line between the tables.
func (d *demo) stop() {
	d.t.Helper()
	if err := d.command.Process.Signal(os.Interrupt); err != nil {
		d.t.Fatal(err)
	}
	select {
	case err := <-d.ended:
		if err != nil {
			d.t.Errorf("exit error: %v", err)
		}
	case <-time.After(10 * time.Second):
		d.t.Fatal("still running 10 s after the signal")
	}
	for _, line := range d.lines {
		if strings.Contains(line, " level=") {
			d.t.Errorf("the output has the line %q", line)
		}
	}
}

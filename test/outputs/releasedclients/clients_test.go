package releasedclients

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/fakebroker"
	"kafka-retention-exporter/test/helpers/harness"
	"kafka-retention-exporter/test/helpers/releases"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wait"
)

func TestReleasedClientsPrintWhatThePresentOneDoes(t *testing.T) {
	tier.Full(t)
	present := endtoend.Build(t)
	released := map[releases.Release]string{}
	for _, r := range releases.Since("0.4.0") {
		released[r] = endtoend.BuildRelease(t, r.Commit)
	}
	url := freeze(t, startIncident(t, present))

	// The phrases show that the incident has each form of advice.
	for command, phrases := range map[string][]string{
		"check":          {"1. Raise the retention", "already higher", "2. Write the offsets", "3. Unless you have run", "--execute", "4. Wait a minute", "5. Backfill"},
		"check --detail": {"--shift-by 0 --dry-run", "kubectl patch", " # deletes the records"},
		"whatif --topic=orders --set=retention.ms=60000": {"billing"},
		"plan --topic=orders":                            {"orders"},
	} {
		t.Run(command, func(t *testing.T) {
			want := run(t, present, command, url)
			for _, phrase := range phrases {
				if !strings.Contains(want.text, phrase) {
					t.Errorf("the present client does not print %q:\n%s", phrase, want.text)
				}
			}
			for r, binary := range released {
				t.Run(r.Number, func(t *testing.T) { compare(t, withoutSeconds(run(t, binary, command, url), r), want.inWordsOf(r)) })
			}
		})
	}
}

func TestAReleasedExporterCannotPlanAnOutage(t *testing.T) {
	tier.Full(t)
	c, err := fakebroker.Start(t.Context(), fakebroker.Options{})
	harness.Must(t, err)
	t.Cleanup(func() { harness.Must(t, c.Close()) })
	exporter := endtoend.Run(t, endtoend.BuildRelease(t, releases.Since("0.8.0")[0].Commit), c.Addresses(), nil)
	got := run(t, endtoend.Build(t), "plan --outage=3d", freeze(t, exporter))
	if got.exit != 2 || !strings.Contains(got.text, "upgrade the exporter") {
		t.Errorf("got %+v", got)
	}
}

// result is what a client has printed, and its exit code.
type result struct {
	text string
	exit int
}

// layout matches what clients may arrange differently: line breaks, indents, the numbers of steps, and the start of a
// shell comment.
var layout = regexp.MustCompile(`\n *(\d\. )?| # `)

// lossSummary matches the words with which a client since 0.6.0 puts a loss first. The messages report it in all.
var lossSummary = regexp.MustCompile(`(?m)^Records (may be )?lost: .*\n|records (may be )?lost, next loss in `)

// padding matches the space between the columns of a table, which depends on the widest cell.
var padding = regexp.MustCompile(`(\S) {2,}`)

// readableUnit matches what a client since 0.7.0 adds to a config entry, such as the " (1m)" of "retention.ms=60000 (1m)".
var readableUnit = regexp.MustCompile(`(\.(?:ms|bytes)=\d+) \([^)]*\)`)

// whatIfNote matches a line that only a client since 0.9.0 prints. It never decides the exit code.
var whatIfNote = regexp.MustCompile(`(?m)^note: (group |the readers ).*\n`)

// secondsLeft matches a cell with a time left of ten minutes or more, whose seconds a client since 0.7.0 leaves out.
var secondsLeft = regexp.MustCompile(`((?:  |next loss in )\d\dm) \d+s(  | if stopped)`)

// withoutSeconds returns the result of a released client with its times left as precise as the present client's.
func withoutSeconds(released result, r releases.Release) result {
	if r.Before("0.7.0") {
		released.text = secondsLeft.ReplaceAllString(released.text, "$1$2")
	}
	return released
}

// inWordsOf returns the result of the present client as the client of a release words it.
func (present result) inWordsOf(r releases.Release) result {
	present.text = whatIfNote.ReplaceAllString(present.text, "")
	if r.Before("0.7.0") {
		present.text = readableUnit.ReplaceAllString(present.text, "$1")
	}
	if !r.Before("0.6.0") {
		return present
	}
	causes := strings.NewReplacer("offset reset  ", "reset  ", "lagging at an unknown rate  ", "behind  ", "lagging  ", "slow  ")
	return result{causes.Replace(lossSummary.ReplaceAllString(present.text, "")), present.exit}
}

// compare requires that a released client exits as the present one does, and prints all that it prints.
func compare(t *testing.T, got, want result) {
	t.Helper()
	t.Logf("the released client prints:\n%s\nthe present one prints:\n%s", got.text, want.text)
	if got.exit != want.exit {
		t.Errorf("the exit code is %d, want %d", got.exit, want.exit)
	}
	printed := padding.ReplaceAllString(got.text, "$1 ")
	for _, part := range layout.Split(padding.ReplaceAllString(want.text, "$1 "), -1) {
		if !strings.Contains(printed, part) {
			t.Errorf("missing: %s", part)
		}
	}
	const printfFormat = `'%s\n'`
	if strings.Contains(strings.ReplaceAll(got.text, printfFormat, ""), `\n`) {
		t.Error("it prints an escaped line break")
	}
}

func run(t *testing.T, binary, command, url string) result {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), binary, append(strings.Fields(command), "--from="+url)...)
	out, err := cmd.CombinedOutput()
	if _, exited := errors.AsType[*exec.ExitError](err); err != nil && !exited {
		t.Fatal(err)
	}
	return result{string(out), cmd.ProcessState.ExitCode()}
}

// startIncident runs an exporter until two groups have lost records on both partitions of orders. billing is still
// below the log start, and audit has skipped to the log end. The topic users has a finding whose fix deletes records.
func startIncident(t *testing.T, binary string) *endtoend.Program {
	ctx := t.Context()
	c, err := fakebroker.Start(ctx, fakebroker.Options{})
	harness.Must(t, err)
	t.Cleanup(func() { harness.Must(t, c.Close()) })
	harness.Must(t, c.CreateTopic(ctx, "users", 1, map[string]string{"cleanup.policy": "compact", "retention.ms": "3600000"}))
	harness.Must(t, c.CreateTopic(ctx, "orders", 2, map[string]string{"retention.ms": "3600000", "segment.ms": "60000"}))
	const records = 1000
	commit := func(group string, offset model.Offset) {
		for partition := range int32(2) {
			harness.Must(t, c.Commit(ctx, group, "orders", partition, offset))
		}
	}
	batch := make([]fakebroker.Record, records)
	for i := range batch {
		batch[i].Stamp = model.InstantOf(time.Now().Add(-30 * time.Minute))
	}
	for partition := range int32(2) {
		_, err := c.Produce(ctx, "orders", partition, batch...)
		harness.Must(t, err)
	}
	commit("billing", 10)
	commit("audit", 10)

	exporter := endtoend.Run(t, binary, c.Addresses(), nil)
	awaitText(t, exporter, "/api/v1/forecasts?group=audit", `"committed_offset":10`)
	for partition := range int32(2) {
		harness.Must(t, c.DeleteRecords(ctx, "orders", partition, 100))
	}
	awaitText(t, exporter, "/api/v1/losses?group=audit", `"partition":1`)
	commit("audit", records)
	awaitText(t, exporter, "/api/v1/losses?group=audit", "--from-file")
	// A read between polls may find the jump first.
	awaitText(t, exporter, "/api/v1/forecasts?group=audit", `"committed_offset":1000`)
	return exporter
}

func awaitText(t *testing.T, exporter *endtoend.Program, path, text string) {
	t.Helper()
	wait.NoError(t, endtoend.Patience, func() error {
		if body, _ := exporter.Get(path); !strings.Contains(string(body), text) {
			return fmt.Errorf("%s lacks %s:\n%s", path, text, body)
		}
		return nil
	})
}

// freeze returns the URL of a proxy that repeats the exporter's first answer to each request, so that all clients
// print the same poll.
func freeze(t *testing.T, exporter *endtoend.Program) string {
	var mu sync.Mutex
	bodies := map[string][]byte{}
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		path := req.URL.RequestURI()
		if bodies[path] == nil {
			body, ok := exporter.Get(path)
			if !ok {
				t.Errorf("the exporter refuses %s: %s", path, body)
			}
			bodies[path] = body
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(bodies[path])
	}))
	t.Cleanup(proxy.Close)
	return proxy.URL
}

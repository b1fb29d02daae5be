package integration

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// With Kafka's default segments, the estimate says that the deletion is a week away.
func TestStoppedGroupHasOneTimeLeft(t *testing.T) {
	c := shared(t)
	written := time.Now()
	name := emptyGroupBehind(c, map[string]string{"retention.ms": "3600000"}, written, 10, 3)
	want := written.Add(time.Hour)
	binary, err := buildExporter()
	c.Must(err)
	address, own := fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t)), c.Names().String()
	exporter := endtoend.RunAt(t, binary, address, c.Addresses(), nil, endtoend.FullDetail, "--poll.interval=1s", "--topic.include="+own, "--group.include="+own)
	produce := func() {
		_, err := c.Produce(c.Context(waitTimeout), name, 0, 100, time.Now())
		c.Must(err)
	}
	metric := fmt.Sprintf(`verdict_risk_timestamp_seconds{consumergroup=%q,topic=%q}`, name, name)
	estimate := endtoend.Of(endtoend.StoppedMetric, name, name, 0)
	exporter.Await(t, "an estimate that is days away", waitTimeout, func(p endtoend.Page) bool {
		produce()
		return p.Has(metric) && p[estimate] > float64(want.Add(24*time.Hour).Unix())
	})

	for range 3 {
		produce()
		if got := time.Unix(int64(exporter.AwaitPolls(t, 2)[metric]), 0); got.Sub(want).Abs() > 20*time.Second {
			t.Errorf("the verdict's metric has the deadline %v, want %v", got, want)
		}
		wantNear(t, checkFrom(t, binary, address).Verdicts[0].Deadline, want)

		longest := time.Until(want) + 20*time.Second
		page, _ := exporter.Get("/group?name=" + name)
		shortest := time.Until(want) - 80*time.Second // The page rounds down to a minute.
		if got := headlineOf(t, page); got < shortest || got > longest {
			t.Errorf("the status page says %v left, want %v to %v", got, shortest, longest)
		}
	}
}

// checkFrom runs check --from, which must find one group at risk.
func checkFrom(t *testing.T, binary, address string) (answer answers.Check) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), binary, "check", "--output=json", "--from=http://"+address)
	out, _ := cmd.Output()
	if err := json.Unmarshal(out, &answer); err != nil || cmd.ProcessState.ExitCode() != answers.ExitRisk || len(answer.Verdicts) != 1 {
		t.Fatalf("check exits with %d: %v\n%s", cmd.ProcessState.ExitCode(), err, out)
	}
	return answer
}

var headline = regexp.MustCompile(`<p class="left">([^<]*)</p>`)

func headlineOf(t *testing.T, page []byte) time.Duration {
	t.Helper()
	match := headline.FindSubmatch(page)
	if match == nil {
		t.Fatalf("the page has no time left:\n%s", page)
	}
	left, err := time.ParseDuration(strings.ReplaceAll(string(match[1]), " ", ""))
	if err != nil {
		t.Fatal(err)
	}
	return left
}

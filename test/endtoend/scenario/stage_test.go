package scenario_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"kafka-retention-exporter/test/endtoend/scenario"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// This tests the harness itself with a naive forecaster. Its floors, states and counts are correct,
// so only the accuracy criteria may fail.
func TestStageOnARealBroker(t *testing.T) {
	kafkatest.Require(t)
	retention := 20 * time.Second
	c := kafkatest.Start(t, kafkatest.Options{})
	var scenarios []scenario.Scenario
	for _, s := range scenario.Thirteen(retention) {
		if slices.Contains([]string{"stopped", "healthy", "unlimited", "delete-records", "recreated", "no-commit"}, s.Name) {
			scenarios = append(scenarios, s)
		}
	}
	stage := scenario.Set(t, c.Addresses(), scenarios)
	p := &naiveForecaster{admin: c.Admin(), stage: stage, all: scenarios, lost: map[scenario.Pair]int64{}, counted: map[string]int64{}}
	records := stage.Run(2*retention+2*time.Second, 500*time.Millisecond, p.forecast)
	scores := scenario.ScoreAll(records)
	t.Logf("\n%s", scenario.Table(scores))
	labelled, scored := 0, 0
	for _, s := range scores {
		labelled += s.FloorLabelled
		scored += s.StoppedAsked
	}
	for _, b := range scenario.Broken(scores) {
		if !strings.Contains(b, "stopped loss off") && !strings.Contains(b, "median floor") {
			t.Error(b)
		}
	}
	if labelled == 0 || scored == 0 {
		t.Errorf("%d floors and %d estimates could be scored", labelled, scored)
	}
}

// naiveForecaster predicts deletion at the record's timestamp plus the retention.
type naiveForecaster struct {
	admin   *kadm.Client
	stage   *scenario.Stage
	all     []scenario.Scenario
	lost    map[scenario.Pair]int64
	counted map[string]int64 // log start up to which lost records were counted, by topic
}

func (p *naiveForecaster) forecast(time.Time) []scenario.Forecast {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	var groups, topics []string
	for _, s := range p.all {
		topics = append(topics, s.Name)
		for _, g := range s.Groups {
			groups = append(groups, s.Name+"."+g.Name)
		}
	}
	starts, err := p.admin.ListStartOffsets(ctx, topics...)
	if err != nil {
		return nil
	}
	now := time.Now()
	var out []scenario.Forecast
	for _, response := range p.admin.FetchManyOffsets(ctx, groups...) {
		for _, s := range p.all {
			if strings.HasPrefix(response.Group, s.Name+".") {
				start, _ := starts.Lookup(s.Name, 0)
				f := scenario.Forecast{Pair: scenario.Pair{Group: response.Group, Topic: s.Name}, MadeAt: now}
				at, ok := response.Fetched.Lookup(s.Name, 0)
				out = append(out, p.one(f, s, start.Offset, at.At, ok && at.Err == nil))
			}
		}
	}
	for _, s := range p.all {
		if start, ok := starts.Lookup(s.Name, 0); ok {
			p.counted[s.Name] = max(p.counted[s.Name], start.Offset)
		}
	}
	return out
}

func (p *naiveForecaster) one(f scenario.Forecast, s scenario.Scenario, start, offset int64, committed bool) scenario.Forecast {
	if !committed {
		f.Reason = "no_commit"
		return f
	}
	f.Committed, f.HasPosition = offset, true
	if offset < start {
		f.State = "lost"
		p.lost[f.Pair] += max(0, start-max(offset, p.counted[s.Name]))
	}
	f.Lost = p.lost[f.Pair]
	if s.Rule == scenario.ByNone {
		f.Floor, f.Stopped, f.Loss = scenario.Never(), scenario.Never(), scenario.Never()
		return f
	}
	timestamp, ok := p.stage.Timestamp(s.Name, offset)
	if !ok {
		timestamp = f.MadeAt // no lag: assume a record appended now
		if last, ok := p.stage.Timestamp(s.Name, offset-1); ok {
			timestamp = last
		}
	}
	f.Stopped = scenario.At(timestamp.Add(s.Retention))
	f.Floor, f.Loss = scenario.At(timestamp.Add(s.Retention-time.Second)), f.Stopped
	return f
}

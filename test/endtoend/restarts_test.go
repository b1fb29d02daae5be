package endtoend

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend/scenario"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// TestForecastsAcrossRestarts plays uneven traffic and many kinds of consumers on a real broker. The broker restarts once, and
// so does the exporter, with its state file.
func TestForecastsAcrossRestarts(t *testing.T) {
	kafkatest.Require(t)
	const retention, length = 2 * time.Minute, 6 * time.Minute
	binary, stateFlag := Build(t), "--state.file="+filepath.Join(t.TempDir(), "state")
	cluster := kafkatest.Start(t, kafkatest.Options{})
	stage := scenario.Set(t, cluster.Addresses(), scenario.Compressed(retention, 1))
	program := Run(t, binary, cluster.Addresses(), nil, stateFlag)

	began := time.Now()
	var hasBrokerRestarted, hasExporterRestarted bool
	records := stage.Run(length, time.Second, func(now time.Time) []scenario.Forecast {
		switch elapsed := now.Sub(began); {
		case elapsed > length*4/10 && !hasBrokerRestarted:
			cluster.Broker(1).Stop()
			cluster.Must(cluster.Broker(1).Start(cluster.Context(time.Minute)))
			hasBrokerRestarted = true
			return nil
		case elapsed > length*7/10 && !hasExporterRestarted:
			program.Stop()
			program = Run(t, binary, cluster.Addresses(), nil, stateFlag)
			hasExporterRestarted = true
			return nil
		}
		return program.Forecasts()
	})

	checkFloors(t, scenario.ScoreAll(records))
	checkLossTimes(t, records)
}

// checkFloors requires that no floor under retention.ms is late. Under retention.bytes, a burst may break a floor's assumption.
func checkFloors(t *testing.T, scores []scenario.Score) {
	t.Helper()
	compared := 0
	for _, s := range scores {
		if s.Record.Scenario.Rule != scenario.ByTime {
			continue
		}
		compared += s.FloorLabelled
		if s.FloorLate > 0 {
			t.Errorf("%s: %d of %d floors are late, by up to %v", s.Record.Pair.Group, s.FloorLate, s.FloorLabelled, s.FloorWorst)
		}
	}
	t.Logf("%d floors were compared with a deletion", compared)
	if compared == 0 {
		t.Error("the run has shown nothing about floors")
	}
}

// checkLossTimes compares the forecasts of the groups' losses, and their 90 % intervals, with the real losses.
func checkLossTimes(t *testing.T, records []*scenario.Record) {
	t.Helper()
	const maxMedianError, minCoverage = 0.05, 0.88 // The error is a share of the time left.
	for rule, name := range map[scenario.Rule]string{scenario.ByTime: "retention.ms", scenario.BySize: "retention.bytes"} {
		var errors []float64
		covered := 0
		for _, r := range records {
			if r.Scenario.Rule != rule {
				continue
			}
			for _, o := range foreseeableLosses(r) {
				errors = append(errors, o.relativeError())
				if o.isCovered() {
					covered++
				}
			}
		}
		if len(errors) == 0 {
			t.Fatalf("%s: no forecast was followed by a loss", name)
		}
		slices.Sort(errors)
		medianError, coverage := errors[len(errors)/2], float64(covered)/float64(len(errors))
		t.Logf("%s: %d forecasts, median error %.3f, coverage %.3f", name, len(errors), medianError, coverage)
		if medianError > maxMedianError || coverage < minCoverage {
			t.Errorf("%s: want a median error of at most %v and a coverage of at least %v", name, maxMedianError, minCoverage)
		}
	}
}

// outcome is a forecast with the group's next loss, which was sampled between lostFrom and lostBy.
type outcome struct {
	forecast         *scenario.Forecast
	lostFrom, lostBy time.Time
}

// foreseeableLosses returns the forecasts that were made 0.1 to 1 retentions before a loss, with no scripted event in between.
func foreseeableLosses(r *scenario.Record) (outcomes []outcome) {
	losses := r.Losses()
	for _, poll := range r.Polls {
		next := slices.IndexFunc(losses, poll.At.Before)
		if poll.Forecast == nil || !poll.Forecast.Loss.Known() || poll.Forecast.State == "lost" || next < 0 {
			continue
		}
		lostFrom := losses[next]
		left := lostFrom.Sub(poll.At)
		isInRange := r.Scenario.Retention/10 <= left && left <= r.Scenario.Retention
		intervenes := func(h scenario.Happening) bool {
			concernsGroup := h.Group == "" || h.Group == r.Group.Name
			return concernsGroup && h.End.After(poll.At) && !h.Begin.After(lostFrom)
		}
		if isInRange && !slices.ContainsFunc(r.Happened, intervenes) {
			move := slices.IndexFunc(r.Moves, func(c kafkatest.Change) bool { return c.Before.After(lostFrom) })
			outcomes = append(outcomes, outcome{poll.Forecast, lostFrom, r.Moves[move].Before})
		}
	}
	return outcomes
}

// relativeError is the forecast's distance from the loss as a share of the time left. It is 1 if no loss was forecast.
func (o outcome) relativeError() float64 {
	at, isFinite := o.forecast.Loss.Time()
	if !isFinite {
		return 1
	}
	distance := max(0, o.lostFrom.Sub(at), at.Sub(o.lostBy))
	return distance.Seconds() / o.lostFrom.Sub(o.forecast.MadeAt).Seconds()
}

// checkJitter is how far from its schedule a retention check may delete a segment on a busy machine.
const checkJitter = 500 * time.Millisecond

// isCovered reports whether the forecast's interval has an end, and holds the loss.
func (o outcome) isCovered() bool {
	earliest, hasStart := o.forecast.Earliest.Time()
	latest, hasEnd := o.forecast.Latest.Time()
	from, by := o.lostFrom.Add(-checkJitter), o.lostBy.Add(checkJitter)
	return hasStart && hasEnd && !earliest.After(by) && !latest.Before(from)
}

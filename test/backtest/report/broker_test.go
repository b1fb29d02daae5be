package report_test

import (
	"strings"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/backtest/report"
	"kafka-retention-exporter/test/backtest/score"
	"kafka-retention-exporter/test/backtest/track"
)

// brokerResult scores one group per retention rule, with forecast errors given in hours.
func brokerResult(time, size float64) score.Result {
	s := score.NewOf(1, report.Distances())
	s.Add(stopped("one", track.ByTime, false, off(time)))
	s.Add(stopped("other", track.BySize, false, off(size)))
	return s.Result()
}

func TestBrokerTargets(t *testing.T) {
	good, bad := brokerResult(0, 0.01), brokerResult(0.5, 0.01)
	for _, p := range report.Promises() {
		timed := p.Rule == track.ByTime && strings.Contains(p.Name, "median error")
		if kept, description := p.Kept(&good, 1); timed && !kept {
			t.Errorf("missed: %s", description)
		}
		if kept, description := p.Kept(&bad, 1); timed && kept {
			t.Errorf("kept: %s", description)
		}
	}
	worse := brokerResult(0.25, 0.01)
	for _, p := range report.Promises() {
		exact, _ := p.Kept(&worse, 1)
		twice, description := p.Kept(&worse, 4)
		if p.Rule == track.ByTime && strings.Contains(p.Name, "deletion time, 0.3") && (exact || !twice) {
			t.Errorf("want a miss with slack 1 and none with slack 4: %s", description)
		}
	}
	nothing := score.New(1).Result()
	for _, p := range report.Promises() {
		if kept, description := p.Kept(&nothing, 2); kept {
			t.Errorf("kept, though nothing was measured: %s", description)
		}
	}
}

func TestTablesOfTheBroker(t *testing.T) {
	good, bad := brokerResult(0, 0.01), brokerResult(0.5, 0.01)
	text := report.OnBroker("Made somehow.", bad, []report.Played{{Seed: 1, Result: good}, {Seed: 2, Result: bad}})
	for _, want := range []string{
		"Made somehow.\n",
		"| rule | quantity | target | this exporter | seed 1 | seed 2 | best baseline | which |  |\n",
		"| time | deletion time, 0.3 to 1 R before: median error | <= 1 % |", "| **missed** |\n",
		"| size | R - age |", "| other | 1 |",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in\n%s", want, text)
		}
	}
	if strings.Contains(text, "oracle") || strings.Contains(text, "%!") || strings.Contains(text, "NaN") {
		t.Errorf("oracle or formatting error in\n%s", text)
	}
}

func off(hours float64) model.Millis { return model.Millis(hours * float64(hour)) }

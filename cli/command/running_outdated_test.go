package command

import (
	"errors"
	"io"
	"testing"
	"time"

	"kafka-retention-exporter/query/answers"
)

func answering(t *testing.T, body string) Running {
	return serving(t, func(w io.Writer) error {
		_, err := io.WriteString(w, body)
		return err
	})
}

func TestCheckRefusesAnExporterThatIsTooOld(t *testing.T) {
	for body, want := range map[string]error{
		`{"exit":0,"risks":[]}`:                       errTooOld,
		`{"exit":0,"verdicts":[]}`:                    nil,
		`{"exit":1,"verdicts":[{"command":"raise"}]}`: nil,
		`{"exit":1,"verdicts":[{"command":"reset","command_notes":"Stop it.","steps":[{"command":"reset"}]}],"risks":[{"urgency":"lost"}]}`: nil,
	} {
		running := answering(t, body)
		_, ofDetail := running.Check(t.Context(), time.Hour)
		_, ofSummary := running.CheckSummary(t.Context(), time.Hour)
		if !errors.Is(ofDetail, want) || !errors.Is(ofSummary, want) {
			t.Errorf("%s: got %v and %v, want %v", body, ofDetail, ofSummary, want)
		}
	}
	exit, _, err := answering(t, `{"exit":0,"risks":[]}`).CheckJSON(t.Context(), time.Hour)
	if exit != answers.ExitUnsure || !errors.Is(err, errTooOld) {
		t.Errorf("JSON without verdicts: exit %d, %v", exit, err)
	}
}

func TestPlanOutageRefusesAnExporterThatIsTooOld(t *testing.T) {
	for body, want := range map[string]error{
		`{"exit":0,"topics":[]}`: errTooOld,
		`{"exit":1,"outage_ms":1,"topics":[{"needs":["retention.ms=5"]}]}`:                             errTooOld,
		`{"exit":1,"outage_ms":1,"topics":[{"needs":["retention.ms=5"],"limits":{"retention.ms":5}}]}`: nil,
		`{"exit":0,"outage_ms":1,"topics":[{"needs":[]}]}`:                                             nil,
	} {
		_, err := answering(t, body).PlanOutage(t.Context(), time.Hour, time.Hour)
		if !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", body, err, want)
		}
	}
}

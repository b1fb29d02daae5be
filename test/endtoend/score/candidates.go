package score

import (
	"fmt"
	"strconv"
	"time"

	"gopkg.in/yaml.v3"
)

// Candidate is a baseline rule with one choice of thresholds.
type Candidate struct {
	Name string // description for the table
	Expr string
	For  time.Duration // in the run's compressed time
}

// Family is a baseline rule with all its candidate thresholds. It is scored by its best candidate.
type Family struct {
	Name       string // alert name
	Candidates []Candidate
}

// Label is the alert label that holds a candidate's index in its family.
const Label = "candidate"

const lag = "max without (instance, pod) (kafka_retention_group_lag_records)"

// lagAboveConstant fires when the lag exceeds a threshold.
func lagAboveConstant(most, step int) Family {
	f := Family{Name: "LagAboveConstant"}
	for n := step; n <= most; n += step {
		f.Candidates = append(f.Candidates, Candidate{Name: fmt.Sprintf("lag > %d", n), Expr: fmt.Sprintf("%s > %d", lag, n)})
	}
	return f
}

// lagRising fires when the lag keeps rising. The usual window of five minutes would hold fewer than
// two scrapes in compressed time, so the candidates use windows of 4 to 12 hours at scale 1.
func lagRising(scale float64) Family {
	scaled := func(d time.Duration) time.Duration { return time.Duration(float64(d) * scale) }
	f := Family{Name: "LagRising"}
	for _, window := range []int{4, 8, 12} {
		for _, wait := range []int{0, 2, 4, 8, 12} {
			f.Candidates = append(f.Candidates, Candidate{
				Name: fmt.Sprintf("lag higher than %d h ago, for %d h", window, wait),
				Expr: fmt.Sprintf("delta(kafka_retention_group_lag_records[%dms]) > 0", scaled(time.Duration(window)*time.Hour).Milliseconds()),
				For:  scaled(time.Duration(wait) * time.Hour),
			})
		}
	}
	return f
}

// RuleFile appends one rule group per family to the Prometheus rule file before.
func RuleFile(before []byte, families ...Family) ([]byte, error) {
	var file struct{ Groups []any }
	if err := yaml.Unmarshal(before, &file); err != nil {
		return nil, fmt.Errorf("decode rules: %w", err)
	}
	for _, f := range families {
		file.Groups = append(file.Groups, f.group())
	}
	out, err := yaml.Marshal(file)
	if err != nil {
		return nil, fmt.Errorf("encode rules: %w", err)
	}
	return out, nil
}

// group returns the family as a Prometheus rule group.
func (f Family) group() any {
	type rule struct {
		Alert, Expr, For string
		Labels           map[string]string
	}
	var rules []rule
	for i, c := range f.Candidates {
		rules = append(rules, rule{f.Name, c.Expr, fmt.Sprintf("%dms", c.For.Milliseconds()), map[string]string{Label: strconv.Itoa(i)}})
	}
	return struct {
		Name  string
		Rules []rule
	}{f.Name, rules}
}

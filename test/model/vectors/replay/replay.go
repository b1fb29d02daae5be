package replay

import (
	"encoding/json"
	"fmt"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/kafkalog"
)

// Counts holds the number of logs, steps and retention checks (Passes) compared.
type Counts struct{ Logs, Steps, Checks int }

// Add adds o to c.
func (c *Counts) Add(o Counts) {
	c.Logs += o.Logs
	c.Steps += o.Steps
	c.Checks += o.Checks
}

// Line replays one vector and stops at the first difference. The error names the vector, the step
// and both states. A malformed line is also an error.
func Line(line []byte) (Counts, error) {
	counts := Counts{Logs: 1}
	var v vector
	if err := json.Unmarshal(line, &v); err != nil {
		return counts, fmt.Errorf("decode vector: %w", err)
	}
	if len(v.Steps) == 0 || len(v.Steps) != len(v.After) {
		return counts, fmt.Errorf("vector %s: %d steps and %d states", v.Name, len(v.Steps), len(v.After))
	}
	p, err := newPlayer(v)
	if err != nil {
		return counts, fmt.Errorf("vector %s: %w", v.Name, err)
	}
	for i, s := range v.Steps {
		if err := p.compare(s, v.After[i]); err != nil {
			return counts, fmt.Errorf("vector %s, step %d %s at %d: %w", v.Name, i, s.Op, s.Now, err)
		}
		counts.Steps++
		if s.Op == "pass" {
			counts.Checks++
		}
	}
	return counts, nil
}

// player holds the state of one replay.
type player struct {
	log     *kafkalog.Log
	current settings
	before  state
}

func newPlayer(v vector) (*player, error) {
	release, err := model.ParseRelease(v.Kafka)
	if err != nil {
		return nil, err
	}
	var p player
	initial, err := p.current.apply(v.Config)
	if err != nil {
		return nil, err
	}
	p.log = kafkalog.NewLog(initial, v.Steps[0].Now)
	p.log.SetRelease(release)
	p.before, err = stateOf(p.log)
	return &p, err
}

// compare applies one step and compares the resulting state with Kafka's.
func (p *player) compare(s step, kafka state) error {
	if err := p.apply(s); err != nil {
		return fmt.Errorf("%w\nbefore %+v\nkafka  %+v", err, p.before, kafka)
	}
	got, err := stateOf(p.log)
	if err != nil {
		return err
	}
	if !got.equal(kafka) {
		return fmt.Errorf("states differ\nbefore %+v\nmodel  %+v\nkafka  %+v", p.before, got, kafka)
	}
	p.before = got
	return nil
}

// apply performs one step. A retention check must delete as many segments as Kafka's did.
func (p *player) apply(s step) error {
	switch s.Op {
	case "append":
		return p.append(s)
	case "hw":
		if s.HW == nil {
			return fmt.Errorf("no high watermark in the step")
		}
		p.log.SetHighWatermark(*s.HW)
	case "delete_records":
		return p.log.DeleteRecords(s.Offset)
	case "config":
		changed, err := p.current.apply(s.Set)
		if err != nil {
			return err
		}
		p.log.Configure(changed)
	case "reload":
		p.log.Reload(s.Now)
	case "pass":
		if result := p.log.CheckRetention(s.Now); result.Deleted != s.Deleted {
			return fmt.Errorf("model deleted %d segments, kafka %d", result.Deleted, s.Deleted)
		}
	default:
		return fmt.Errorf("unknown step %q", s.Op)
	}
	return nil
}

func (p *player) append(s step) error {
	batch := kafkalog.Batch{Base: s.Base, Last: s.Last, Size: s.Bytes, MaxTimestamp: s.MaxTs, HasTimestamp: s.MaxTs >= 0}
	if err := p.log.Append(s.Now, batch); err != nil {
		return err
	}
	if s.HW != nil {
		p.log.SetHighWatermark(*s.HW)
	}
	return nil
}

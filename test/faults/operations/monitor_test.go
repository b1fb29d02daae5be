package operations

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
)

// level is the severity of a group's verdict, or lost if that is critical and reports lost records.
type level string

const (
	lost     level = "lost"
	critical level = "critical"
	absent   level = "absent" // the pair was listed before and no longer is
)

func (u level) pages() bool { return u == lost || u == critical }

// levelChange is the first time that a group had a level.
type levelChange struct {
	at    time.Time
	level level
}

// forecasts is a subset of /api/v1/forecasts.
type forecasts struct {
	LastPoll endtoend.Instant `json:"last_poll"`
	Problems []struct {
		Stage, Cause string
		Broker       int32
	}
	Verdicts []struct {
		Group       string `json:"consumergroup"`
		Severity    level
		RecordsLost string `json:"records_lost"`
	}
	Pairs []struct {
		Group                 string `json:"consumergroup"`
		Status, State, Reason string
		Committed             int64 `json:"committed_offset"`
		TimeToLoss            any   `json:"time_to_loss_seconds"`
		Inputs                struct {
			Start int64 `json:"log_start_offset"`
			End   int64 `json:"end_offset"`
		}
	}
}

func (f *forecasts) levelOf(group string) level {
	for _, v := range f.Verdicts {
		if v.Group != group {
			continue
		}
		if v.Severity == critical && v.RecordsLost != "" {
			return lost
		}
		return v.Severity
	}
	return absent
}

// offsetRange includes From and excludes To.
type offsetRange struct{ From, To int64 }

func (r offsetRange) String() string { return fmt.Sprintf("[%d, %d)", r.From, r.To) }

func (r offsetRange) overlaps(o offsetRange) bool { return r.From < o.To && o.From < r.To }

// lossRecord is a subset of an entry of /api/v1/losses.
type lossRecord struct {
	Group            string `json:"consumergroup"`
	Deleted, Skipped offsetRange
}

// offsets returns the deleted and the skipped offsets as one range.
func (l lossRecord) offsets() offsetRange {
	return offsetRange{l.Deleted.From, max(l.Deleted.To, l.Skipped.To)}
}

// monitor follows an exporter's forecasts. Each group must read one partition.
type monitor struct {
	*harness.Exporter
	timeline *timeline

	mu       sync.Mutex
	lastPoll endtoend.Instant
	levels   map[string][]levelChange // by group
}

func startMonitor(e *harness.Exporter, tl *timeline) *monitor {
	m := &monitor{Exporter: e, timeline: tl, levels: map[string][]levelChange{}}
	harness.Every(e.Suite.T, 2*time.Second, func(context.Context) error {
		if e.Polls() == 0 {
			return nil
		}
		return m.readForecasts()
	})
	return m
}

func (m *monitor) get(path string, into any) error {
	body, ok := m.Program.Get(path)
	if !ok {
		return fmt.Errorf("%s does not serve %s", m.Name, path)
	}
	return json.Unmarshal(body, into)
}

func (m *monitor) readForecasts() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	var f forecasts
	if err := m.get("/api/v1/forecasts", &f); err != nil {
		return err
	}
	now, polled := time.Now(), f.LastPoll != m.lastPoll
	m.lastPoll = f.LastPoll
	if polled {
		m.timeline.add(f.LastPoll.Time(), m.Name, "poll ends, problems %v", f.Problems)
	}
	listed := map[string]bool{}
	for _, p := range f.Pairs {
		listed[p.Group] = true
		changed := m.noteLevel(now, p.Group, f.levelOf(p.Group))
		if changed || polled {
			m.timeline.add(now, m.Name+"/"+p.Group, "level %s, status %s, state %q, reason %q, committed %d, log %v, loss in %v s",
				f.levelOf(p.Group), p.Status, p.State, p.Reason, p.Committed, offsetRange{p.Inputs.Start, p.Inputs.End}, p.TimeToLoss)
		}
	}
	for group := range m.levels {
		if !listed[group] {
			m.noteLevel(now, group, absent)
		}
	}
	return nil
}

func (m *monitor) noteLevel(now time.Time, group string, u level) (changed bool) {
	past := m.levels[group]
	if len(past) > 0 && past[len(past)-1].level == u {
		return false
	}
	m.levels[group] = append(past, levelChange{now, u})
	return true
}

// report is what an exporter has said about one group. The lists of changes are oldest first.
type report struct {
	records  []offsetRange
	counters []harness.Counters
	levels   []levelChange
}

// reports returns what the exporter has said so far, by group.
func (m *monitor) reports(groups []harness.Group) (map[string]report, error) {
	if err := m.readForecasts(); err != nil {
		return nil, err
	}
	var body struct{ Losses []lossRecord }
	if err := m.get("/api/v1/losses", &body); err != nil {
		return nil, err
	}
	m.Scrape()
	m.mu.Lock()
	defer m.mu.Unlock()
	all := map[string]report{}
	for _, g := range groups {
		rep := report{counters: m.History(g.Group), levels: slices.Clone(m.levels[g.Group])}
		for _, l := range body.Losses {
			if l.Group == g.Group {
				rep.records = append(rep.records, l.offsets())
			}
		}
		all[g.Group] = rep
	}
	return all, nil
}

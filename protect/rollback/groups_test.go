package rollback

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/execute"
)

const minute = hour / 60

func rebalancing(name string) Group { return Group{Name: name, HasMembers: true, TopicsUnknown: true} }

func subscribed(name, topic string) Group {
	return Group{Name: name, HasMembers: true, Topics: map[string]bool{topic: true}}
}

// shows makes Kafka show some further groups, and others in their place from some time on.
func (w *raisedWorld) shows(first []Group, after model.Millis, then ...Group) {
	billing, changesAt := w.groups[:1:1], w.now.Add(after)
	w.groups = slices.Concat(billing, first)
	w.eachSleep = func() {
		if w.now >= changesAt {
			w.groups = slices.Concat(billing, then)
		}
	}
}

func TestRollbackWaitsForARebalance(t *testing.T) {
	audit := []Group{rebalancing("audit")}
	for name, c := range map[string]struct {
		first, then []Group
		// waits is the least time that the run takes. refusal is empty if it restores the topic.
		waits   model.Millis
		refusal string
	}{
		"that ends on another topic": {audit, []Group{subscribed("audit", "clicks")}, 3 * minute, ""},
		"that ends without members":  {audit, []Group{{Name: "audit"}}, 3 * minute, ""},
		"that ends on the topic":     {audit, []Group{subscribed("audit", "orders")}, 3 * minute, "members of group audit on it"},
		"that does not end":          {audit, audit, raised.ProofWait, "add --accept-loss=audit."},
		"of two groups in turns": {
			[]Group{rebalancing("audit"), subscribed("search", "clicks")}, []Group{subscribed("audit", "clicks"), rebalancing("search")}, 3 * minute, "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newRaisedWorld()
			began := w.now
			w.shows(c.first, 3*minute, c.then...)
			result, text := w.run(t, Scope{})
			isRestored := result.Topics[0].Status == execute.Done
			if isRestored != (c.refusal == "") || isRestored != (len(w.writes) == 1) || !strings.Contains(text, c.refusal) {
				t.Errorf("exit code %d after the writes %v: %s", result.Exit(), w.writes, text)
			}
			if took := w.now.Sub(began); took < c.waits || took > c.waits+2*minute {
				t.Errorf("it took %v, want about %v", took.Duration(), c.waits.Duration())
			}
		})
	}
}

func TestAnEndlessRebalanceIsOnlyNamed(t *testing.T) {
	w := newRaisedWorld()
	w.groups = append(w.groups, rebalancing("audit"))
	w.edit = func(a *Raises) { a.EndlessRebalances = []string{"audit"} }
	w.groups[1].Offsets = map[model.PartitionKey]model.Offset{orders0: 5}
	if result, text := w.run(t, Scope{}); result.Exit() != execute.ExitRemaining || len(w.writes) > 0 {
		t.Errorf("beside its offset on the topic, the exit code is %d: %s", result.Exit(), text)
	}
	w.groups[1].Offsets = nil
	result, text := w.run(t, Scope{})
	if notes := result.Topics[0].Notes; result.Exit() != execute.ExitDone || len(notes) != 1 || !strings.Contains(notes[0], "group audit") {
		t.Errorf("exit code %d with the notes %q: %s", result.Exit(), notes, text)
	}
}

func TestTheFlagThatARefusalOffersClearsIt(t *testing.T) {
	adds := func(g Group) func(*raisedWorld) { return func(w *raisedWorld) { w.groups = append(w.groups, g) } }
	commits := func(offset model.Offset) func(*raisedWorld) {
		return func(w *raisedWorld) { w.groups[0].Offsets[orders0] = offset }
	}
	cases := [numObjections]struct {
		group   string
		prepare func(*raisedWorld)
	}{
		isUnjudged:  {"audit", adds(subscribed("audit", "orders"))},
		isMovedBack: {"billing", commits(5)},
		isUnproven:  {"billing", commits(950)},
		isBeforeEnd: {"billing", commits(logEnd - 1)},
		isPending:   {"audit", adds(Group{Name: "audit", Pending: map[string]bool{"orders": true}})},
		isJoining:   {"audit", adds(rebalancing("audit"))},
	}
	for kind, c := range cases {
		w := newRaisedWorld()
		c.prepare(w)
		beginning, _, _ := strings.Cut(objectionTable[kind].text, "%s")
		_, text := w.run(t, Scope{AcceptLoss: []string{c.group[1:], ".*"}})
		if !strings.HasPrefix(text, beginning) || !strings.Contains(text, "--accept-loss="+c.group+".") || len(w.writes) > 0 {
			t.Errorf("with other names, the writes are %v: %s", w.writes, text)
		}
		result, text := w.run(t, Scope{AcceptLoss: []string{c.group}})
		if givesUp := result.Topics[0].GivesUp; result.Exit() != execute.ExitDone || len(givesUp) != 1 || !strings.HasSuffix(givesUp[0], "group "+c.group) {
			t.Errorf("%q: exit code %d, and it gives up %q: %s", beginning, result.Exit(), givesUp, text)
		}
	}
}

func TestAnAcceptedLossClearsNothingElse(t *testing.T) {
	for name, prepare := range map[string]func(*raisedWorld){
		"a failed reading":       func(w *raisedWorld) { w.groupsErr = errors.New("the offsets of billing cannot be read") },
		"the exporter's refusal": func(w *raisedWorld) { w.restore.Refusal = "It would lose records." },
		"another group":          func(w *raisedWorld) { w.groups = append(w.groups, subscribed("audit", "orders")) },
	} {
		w := newRaisedWorld()
		prepare(w)
		if result, text := w.run(t, Scope{AcceptLoss: []string{"billing"}}); result.Exit() == execute.ExitDone || len(w.writes) > 0 {
			t.Errorf("%s: exit code %d after the writes %v: %s", name, result.Exit(), w.writes, text)
		}
	}
}

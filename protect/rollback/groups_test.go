package rollback

import (
	"context"
	"errors"
	"regexp"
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
	return Group{Name: name, HasMembers: true, Topics: []string{topic}}
}

// shows makes Kafka show some further groups. Each stage lasts a minute, and the last one stays.
func (w *raisedWorld) shows(stages ...[]Group) {
	billing, began := w.groups[:1:1], w.now
	w.eachSleep = func() {
		stage := min(int(w.now.Sub(began)/minute), len(stages)-1)
		w.groups = slices.Concat(billing, stages[stage])
	}
}

func TestRollbackWaitsForARebalance(t *testing.T) {
	var (
		auditHides, searchHides = rebalancing("audit"), rebalancing("search")
		audit, search           = subscribed("audit", "clicks"), subscribed("search", "clicks")
		auditsTurn, searchsTurn = []Group{auditHides, search}, []Group{audit, searchHides}
	)
	for name, c := range map[string]struct {
		stages [][]Group
		// waits is the least time that the run takes. refusal is empty if it restores the topic, and named is in its note.
		waits          model.Millis
		refusal, named string
	}{
		"that ends on another topic": {[][]Group{{auditHides}, {audit}}, minute, "", ""},
		"that ends without members":  {[][]Group{{auditHides}, {{Name: "audit"}}}, minute, "", ""},
		"of a group that is deleted": {[][]Group{{auditHides}, {}}, minute, "", ""},
		"that ends on the topic":     {[][]Group{{auditHides}, {subscribed("audit", "orders")}}, minute, "members of group audit on it", ""},
		"that does not end":          {[][]Group{{auditHides}}, raised.ProofWait, "add --accept-loss=audit.", ""},

		"that begins during the wait":               {[][]Group{auditsTurn, searchsTurn, {audit, search}}, 2 * minute, "", ""},
		"that begins during the wait, and goes on":  {[][]Group{auditsTurn, searchsTurn}, raised.ProofWait, "add --accept-loss=search.", ""},
		"that adds the topic during the wait":       {[][]Group{auditsTurn, searchsTurn, {audit, subscribed("search", "orders")}}, 2 * minute, "group search on it", ""},
		"of a group that has ended one":             {[][]Group{auditsTurn, searchsTurn, auditsTurn}, raised.ProofWait, "add --accept-loss=audit.", ""},
		"but not for a group that has ended two":    {[][]Group{auditsTurn, searchsTurn, auditsTurn, searchsTurn, auditsTurn}, 4 * minute, "", "group audit read"},
		"beside another group that has ended two":   {[][]Group{auditsTurn, searchsTurn, auditsTurn, searchsTurn, {auditHides, searchHides}}, raised.ProofWait, "add --accept-loss=search.", "group audit read"},
		"of a group that was empty when it started": {[][]Group{{auditHides, {Name: "search"}}, searchsTurn}, raised.ProofWait, "add --accept-loss=search.", ""},
	} {
		t.Run(name, func(t *testing.T) {
			w := newRaisedWorld()
			began := w.now
			w.shows(c.stages...)
			result, text := w.run(t, Scope{})
			isRestored := result.Topics[0].Status == execute.Done
			if isRestored != (c.refusal == "") || isRestored != (len(w.writes) == 1) || !strings.Contains(text, c.refusal) {
				t.Errorf("exit code %d after the writes %v: %s", result.Exit(), w.writes, text)
			}
			if notes := strings.Join(result.Topics[0].Notes, " "); strings.Count(notes, "group") != strings.Count(c.named, "group") || !strings.Contains(notes, c.named) {
				t.Errorf("the notes are %q, want %q", notes, c.named)
			}
			if took := w.now.Sub(began); took < c.waits || took > c.waits+minute {
				t.Errorf("it took %v, want about %v", took.Duration(), c.waits.Duration())
			}
		})
	}
}

func TestTheLastLookComesAfterThePendingOffsets(t *testing.T) {
	for want, g := range map[string]Group{"as during a rebalance": rebalancing("audit"), "group audit on it": subscribed("audit", "orders")} {
		w := newRaisedWorld()
		w.eachLook = func(l look) {
			if len(l.asked) > 0 {
				w.groups = append(w.groups, g)
			}
		}
		if result, text := w.run(t, Scope{}); result.Exit() != execute.ExitRemaining || !strings.Contains(text, want) || len(w.writes) > 0 {
			t.Errorf("exit code %d after the writes %v: %s", result.Exit(), w.writes, text)
		}
	}
}

// The first look finds the group, so the run asks the exporter about it. Then its rebalance begins.
func TestAGroupThatALookHasShownOnTheTopicIsNotOnlyNamed(t *testing.T) {
	for topic, exit := range map[string]int{"orders": execute.ExitRemaining, "clicks": execute.ExitDone} {
		w := newRaisedWorld()
		w.groups = append(w.groups, subscribed("audit", topic), rebalancing("search"))
		source := func(ctx context.Context, scope Scope) (Raises, error) {
			if len(scope.Unjudged) > 0 {
				w.groups[1] = rebalancing("audit")
			}
			return w.raises(ctx, scope)
		}
		w.edit = func(a *Raises) { a.EndlessRebalances = []string{"audit", "search"} }
		result := Executor{Kafka: w, Raises: source, Clock: w}.Run(t.Context(), Scope{})
		if isRefused := strings.Contains(result.Topics[0].Refusal, "group audit on it"); result.Exit() != exit || isRefused != (len(w.writes) == 0) {
			t.Errorf("on %s, got %+v after the writes %v", topic, result, w.writes)
		}
	}
}

func TestAPatternThatMatchesIsASubscription(t *testing.T) {
	for pattern, matches := range map[string]bool{
		"ord.*": true, "clicks|orders": true, "(?i)ORDERS": true, "(": true, "": false, "ord": false, "rders": false, "clicks|ord": false,
	} {
		w := newRaisedWorld()
		w.groups = append(w.groups, Group{Name: "audit", HasMembers: true, Patterns: []string{"clicks", pattern}})
		if _, text := w.run(t, Scope{}); strings.Contains(text, "group audit on it") != matches || (len(w.writes) == 0) != matches {
			t.Errorf("%q gives the writes %v: %s", pattern, w.writes, text)
		}
	}
}

func TestOnlyTheLookBeforeAChangeAsksEveryGroupForPendingOffsets(t *testing.T) {
	w := newRaisedWorld()
	w.groups = append(w.groups, Group{Name: "audit", Pending: map[string]bool{"orders": true}})
	w.groups[0].Offsets[orders0] = 900
	commitsAt, abortsAt := w.now.Add(2*minute), w.now.Add(4*minute)
	w.eachSleep = func() {
		if w.now >= commitsAt {
			w.groups[0].Offsets[orders0] = logEnd
		}
		if w.now >= abortsAt {
			w.groups[1].Pending = nil
		}
	}
	var asked []string
	w.eachLook = func(l look) { asked = append(asked, strings.Join(l.asked, ",")) }
	if result, text := w.run(t, Scope{}); result.Exit() != execute.ExitDone || w.now < abortsAt {
		t.Errorf("exit code %d: %s", result.Exit(), text)
	}
	if want := `^;+billing,audit;(audit;)+billing,audit;audit$`; !regexp.MustCompile(want).MatchString(strings.Join(asked, ";")) {
		t.Errorf("the looks have asked %q, want %s", asked, want)
	}
}

func TestATopicThatWaitsIsNotAskedAboutAndKeepsItsRefusal(t *testing.T) {
	w := newRaisedWorld()
	w.edit = func(a *Raises) {
		refunds := w.restore
		refunds.Topic, refunds.Readers = "refunds", []raised.Reader{{Group: "audit", HasMembers: true, Positions: []raised.Position{{Proof: raised.ReachesEnd}}}}
		a.Restores = append(a.Restores, refunds)
	}
	var askedAbout []model.PartitionKey
	w.eachLook = func(l look) {
		if len(l.asked) > 0 {
			askedAbout = append(askedAbout, l.partitions...)
		}
	}
	result, text := w.run(t, Scope{})
	if orders, refunds := result.Topics[0], result.Topics[1]; orders.Status != execute.Done || !strings.Contains(refunds.Refusal, "group audit") {
		t.Errorf("exit code %d: %s", result.Exit(), text)
	}
	if !slices.Equal(askedAbout, []model.PartitionKey{orders0}) {
		t.Errorf("it has asked for the pending offsets on %v", askedAbout)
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

func TestTheGroupWhoseIDIsEmptyIsLikeAnyOther(t *testing.T) {
	for _, g := range []Group{subscribed("", "orders"), rebalancing(""), {Pending: map[string]bool{"orders": true}}} {
		w := newRaisedWorld()
		w.groups = append(w.groups, g)
		if _, text := w.run(t, Scope{}); !strings.Contains(text, "add --accept-loss=''.") || len(w.writes) > 0 {
			t.Errorf("%+v gives the writes %v: %s", g, w.writes, text)
		}
		if result, text := w.run(t, Scope{AcceptLoss: []string{""}}); result.Exit() != execute.ExitDone || len(result.Topics[0].GivesUp) != 1 {
			t.Errorf("%+v gives exit code %d with the flag: %s", g, result.Exit(), text)
		}
	}
}

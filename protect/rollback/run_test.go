package rollback

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/verdict/topicconfig"
)

const (
	hour         = model.Millis(3_600_000)
	pollInterval = 30 * time.Second
	// exporterSkew is how far the exporter's clock is behind that of the run.
	exporterSkew = 5 * hour
	logEnd       = 1000
)

var orders0, refunds0 = model.PartitionKey{Topic: "orders"}, model.PartitionKey{Topic: "refunds"}

// raisedWorld is a cluster and an exporter in virtual time. orders was raised from an hour to nine, and billing is at its log end.
type raisedWorld struct {
	now model.Instant
	// These are what the exporter says. edit changes each answer.
	restore raised.Restore
	edit    func(*Raises)
	// These are what Kafka has.
	clusterID  string
	limits     map[topicconfig.Key]protect.Config
	settings   TopicSettings
	groups     []Group
	stateTopic map[string][]byte

	groupsErr, stateErr, logsErr, alterErr error
	// ignoresAlter is set if a change takes no effect, and eachSleep runs as time passes.
	ignoresAlter bool
	eachSleep    func()

	// eachLook runs after each reading of the groups.
	eachLook func(look)

	stateTopicRead string
	writes         []map[topicconfig.Key]topicconfig.Setting
}

func own(value model.Millis) topicconfig.Setting { return topicconfig.NewSetting(int64(value), false) }

func newRaisedWorld() *raisedWorld {
	unlimited := topicconfig.NewSetting(topicconfig.Unlimited, true)
	return &raisedWorld{
		now: model.Instant(1000 * hour), clusterID: "here", settings: TopicSettings{ID: model.TopicID{1}, Partitions: 1},
		restore: raised.Restore{
			Topic: "orders", TopicID: model.TopicID{1}, Partitions: 1,
			Limits: [...]raised.Limit{{Raised: true, Present: own(9 * hour), Old: own(hour)}, {Present: unlimited, Old: unlimited}},
			Readers: []raised.Reader{{
				Group: "billing", HasMembers: true, Positions: []raised.Position{{Committed: model.Known[model.Offset](900), Proof: raised.ReachesEnd}},
			}},
		},
		limits: map[topicconfig.Key]protect.Config{
			topicconfig.RetentionMs: {Setting: own(9 * hour), Default: int64(hour)}, topicconfig.RetentionBytes: {Setting: unlimited, Default: -1},
		},
		groups: []Group{{Name: "billing", HasMembers: true, Offsets: map[model.PartitionKey]model.Offset{orders0: logEnd}}},
	}
}

func (w *raisedWorld) Now() model.Instant { return w.now }

func (w *raisedWorld) Sleep(_ context.Context, d time.Duration) error {
	w.now = w.now.Add(model.MillisOf(d))
	if w.eachSleep != nil {
		w.eachSleep()
	}
	return nil
}

func (w *raisedWorld) raises(context.Context, Scope) (Raises, error) {
	now := w.now.Add(-exporterSkew)
	answer := Raises{
		Restores: []raised.Restore{w.restore}, ClusterID: "here", Interval: pollInterval,
		Now: now, PollStarted: now - now%model.Instant(model.MillisOf(pollInterval)),
	}
	if w.edit != nil {
		w.edit(&answer)
	}
	return answer, nil
}

func (w *raisedWorld) ClusterID(context.Context) (string, error) { return w.clusterID, nil }

func (w *raisedWorld) Logs(context.Context, []model.PartitionKey) map[model.PartitionKey]execute.Log {
	return map[model.PartitionKey]execute.Log{orders0: {End: logEnd, Err: w.logsErr}, refunds0: {}}
}

func (w *raisedWorld) Settings(context.Context, []string) map[string]TopicSettings {
	settings := w.settings
	settings.Replicas = append(settings.Replicas, maps.Clone(w.limits))
	refunds := settings
	refunds.Replicas = []map[topicconfig.Key]protect.Config{newRaisedWorld().limits}
	return map[string]TopicSettings{"orders": settings, "refunds": refunds}
}

// look has the partitions of one reading of the groups, and the groups that it has asked for their pending offsets.
type look struct {
	partitions []model.PartitionKey
	asked      []string
}

func (w *raisedWorld) Groups(_ context.Context, partitions []model.PartitionKey, asksPending func(string) bool) ([]Group, error) {
	groups, l := slices.Clone(w.groups), look{partitions: partitions}
	for i, g := range groups {
		if asksPending(g.Name) {
			l.asked = append(l.asked, g.Name)
		} else {
			groups[i].Pending = nil
		}
	}
	if w.eachLook != nil {
		w.eachLook(l)
	}
	return groups, w.groupsErr
}

func (w *raisedWorld) ProtectState(_ context.Context, stateTopic string) (protect.State, error) {
	w.stateTopicRead = stateTopic
	return protect.Decode(w.stateTopic), w.stateErr
}

func (w *raisedWorld) Alter(_ context.Context, changes map[string]map[topicconfig.Key]topicconfig.Setting) map[string]error {
	w.writes = append(w.writes, changes["orders"])
	for key, setting := range changes["orders"] {
		if !w.ignoresAlter {
			w.limits[key] = protect.Config{Setting: setting}
		}
	}
	return map[string]error{"orders": w.alterErr}
}

func (w *raisedWorld) run(t *testing.T, scope Scope) (result Result, text string) {
	result = Executor{Kafka: w, Raises: w.raises, Clock: w}.Run(t.Context(), scope)
	for _, topic := range result.Topics {
		text += topic.Detail() + "\n"
	}
	for _, err := range result.Errors {
		text += err.Error() + "\n"
	}
	return result, text
}

func (w *raisedWorld) position() *raised.Position { return &w.restore.Readers[0].Positions[0] }

func (w *raisedWorld) inheritedBefore() {
	w.restore.Limits[0].Old = topicconfig.NewSetting(int64(hour), true)
}

func TestRollbackRestoresOnlyTheIncreaseOnce(t *testing.T) {
	for name, prepare := range map[string]func(*raisedWorld){
		"an override":              func(*raisedWorld) {},
		"an inherited limit":       (*raisedWorld).inheritedBefore,
		"with unreadable defaults": func(w *raisedWorld) { w.settings.DefaultsErr = execute.ErrDenied },
		"before a marker":          func(w *raisedWorld) { w.groups[0].Offsets[orders0], w.position().Proof = logEnd-1, raised.NoProof },
		"behind and advancing":     func(w *raisedWorld) { w.groups[0].Offsets[orders0], w.position().Proof = 901, raised.Advances },
		"a job on schedule":        func(w *raisedWorld) { w.groups[0].Offsets[orders0], w.position().Proof = 900, raised.NoProof },
		"beside an exempt group": func(w *raisedWorld) {
			w.groups[0].Offsets[orders0], w.restore.Readers[0].Unchecked = 0, true
		},
		"with a local limit that fits": func(w *raisedWorld) {
			w.settings.Local = map[topicconfig.Key]int64{topicconfig.RetentionMs: int64(hour)}
		},
		"beside a pending offset on another topic": func(w *raisedWorld) {
			w.groups = append(w.groups, Group{Name: "other", Pending: map[string]bool{"clicks": true}})
		},
		"with a request that times out": func(w *raisedWorld) { w.alterErr = context.DeadlineExceeded },
	} {
		t.Run(name, func(t *testing.T) {
			w := newRaisedWorld()
			prepare(w)
			began := w.now
			result, text := w.run(t, Scope{})
			want := map[topicconfig.Key]topicconfig.Setting{topicconfig.RetentionMs: w.restore.Limits[0].Old}
			if result.Exit() != execute.ExitDone || result.Topics[0].Status != execute.Done || len(w.writes) != 1 || !maps.Equal(w.writes[0], want) {
				t.Fatalf("exit code %d after the writes %v: %s", result.Exit(), w.writes, text)
			}
			if took := w.now.Sub(began).Duration(); took < pollInterval || took > pollInterval+time.Second {
				t.Errorf("it took %v, want the time until the next poll", took)
			}
			if result, _ = w.run(t, Scope{}); result.Exit() != execute.ExitDone || result.Topics[0].Status != execute.Unchanged || len(w.writes) != 1 {
				t.Errorf("a second run gives %+v", result)
			}
		})
	}
}

func TestRollbackWritesNothingWithoutProof(t *testing.T) {
	answers := func(edit func(*Raises)) func(*raisedWorld) { return func(w *raisedWorld) { w.edit = edit } }
	commits := func(offset model.Offset, proof raised.Proof) func(*raisedWorld) {
		return func(w *raisedWorld) { w.groups[0].Offsets[orders0], w.position().Proof = offset, proof }
	}
	adds := func(g Group) func(*raisedWorld) { return func(w *raisedWorld) { w.groups = append(w.groups, g) } }
	has := func(key topicconfig.Key, setting topicconfig.Setting) func(*raisedWorld) {
		return func(w *raisedWorld) { w.limits[key] = protect.Config{Setting: setting} }
	}
	errDown := errors.New("a broker is down")
	for name, c := range map[string]struct {
		prepare func(*raisedWorld)
		exit    int
		text    string
	}{
		"another cluster": {func(w *raisedWorld) { w.clusterID = "there" }, execute.ExitUnsure, "another cluster"},
		"no cluster ID":   {func(w *raisedWorld) { w.clusterID, w.edit = "", func(a *Raises) { a.ClusterID = "" } }, execute.ExitUnsure, "no cluster ID"},
		"a stale poll":    {answers(func(a *Raises) { a.Stale = true }), execute.ExitUnsure, "stale"},
		"no new poll":     {answers(func(a *Raises) { a.PollStarted = 1 }), execute.ExitUnsure, "has not finished a new poll"},
		"unlimited":       {func(w *raisedWorld) { w.restore.Limits[0].Old = own(-1) }, execute.ExitUnsure, "not valid"},
		"unsafe in the new poll": {
			func(w *raisedWorld) { w.eachSleep = func() { w.restore.Refusal = "It would lose records." } }, execute.ExitRemaining, "It would lose records.",
		},
		"forgotten in the new poll": {
			func(w *raisedWorld) { w.eachSleep = func() { w.edit = func(a *Raises) { a.Restores = nil } } }, execute.ExitRemaining, "no longer reports",
		},
		"changed later":                   {func(w *raisedWorld) { w.restore.NeedsTopic = "It has changed." }, execute.ExitRemaining, "name it with --topic"},
		"another topic ID":                {func(w *raisedWorld) { w.settings.ID[0]++ }, execute.ExitRemaining, "created again"},
		"a new partition":                 {func(w *raisedWorld) { w.settings.Partitions++ }, execute.ExitRemaining, "has got partitions"},
		"another raise":                   {has(topicconfig.RetentionMs, own(10*hour)), execute.ExitRemaining, "retention.ms in Kafka is not"},
		"a new size limit":                {has(topicconfig.RetentionBytes, own(5)), execute.ExitRemaining, "retention.bytes in Kafka is not"},
		"a new size default":              {has(topicconfig.RetentionBytes, topicconfig.NewSetting(5, true)), execute.ExitRemaining, "retention.bytes in Kafka is not"},
		"a lower default":                 {func(w *raisedWorld) { w.inheritedBefore(); has(topicconfig.RetentionMs, own(9*hour))(w) }, execute.ExitRemaining, "brokers' default"},
		"an unknown default":              {func(w *raisedWorld) { w.inheritedBefore(); w.settings.DefaultsErr = execute.ErrDenied }, execute.ExitUnsure, "ACL"},
		"unreadable limits":               {func(w *raisedWorld) { w.settings.Err = errDown }, execute.ExitUnsure, "down"},
		"unreadable logs":                 {func(w *raisedWorld) { w.logsErr = errDown }, execute.ExitUnsure, "down"},
		"unlisted groups":                 {func(w *raisedWorld) { w.groupsErr = errDown }, execute.ExitUnsure, "cannot see all groups"},
		"an unreadable state":             {func(w *raisedWorld) { w.stateErr = execute.ErrDenied }, execute.ExitUnsure, "whether protect has extended"},
		"an invalid record":               {func(w *raisedWorld) { w.stateTopic = map[string][]byte{"topic/orders": []byte("?")} }, execute.ExitRemaining, "protect"},
		"an unjudged offset":              {adds(Group{Name: "audit", Offsets: map[model.PartitionKey]model.Offset{orders0: logEnd}}), execute.ExitRemaining, "group audit"},
		"an unjudged member":              {adds(Group{Name: "audit", Topics: []string{"orders"}}), execute.ExitRemaining, "group audit"},
		"a group that joins":              {adds(Group{Name: "audit", TopicsUnknown: true}), execute.ExitRemaining, "members of group audit"},
		"a first offset in a transaction": {adds(Group{Name: "audit", Pending: map[string]bool{"orders": true}}), execute.ExitRemaining, "first offset of group audit"},
		"a judged group's pending offset": {func(w *raisedWorld) { w.groups[0].Pending = map[string]bool{"orders": true} }, execute.ExitRemaining, "first offset of group billing"},
		"one unread offset":               {commits(logEnd-1, raised.ReachesEnd), execute.ExitRemaining, "may be records or transaction markers"},
		"a higher local limit": {
			func(w *raisedWorld) {
				w.settings.Local = map[topicconfig.Key]int64{topicconfig.RetentionMs: int64(2 * hour)}
			},
			execute.ExitRemaining, "Lower local.retention.ms to at most 1h first",
		},
		"a rewind":         {commits(899, raised.Advances), execute.ExitRemaining, "moved back"},
		"a rewound job":    {commits(899, raised.NoProof), execute.ExitRemaining, "moved back"},
		"a deleted group":  {func(w *raisedWorld) { w.groups = nil }, execute.ExitRemaining, "is gone"},
		"a stall":          {commits(900, raised.Advances), execute.ExitRemaining, "No commit has shown"},
		"a slow group":     {commits(950, raised.ReachesEnd), execute.ExitRemaining, "No commit has shown"},
		"an unknown proof": {commits(950, "other"), execute.ExitRemaining, "No commit has shown"},
		"a stop":           {func(w *raisedWorld) { w.groups[0].HasMembers = false }, execute.ExitRemaining, "No commit has shown"},
		"an early first commit": {
			func(w *raisedWorld) {
				commits(5, raised.NoProof)(w)
				w.position().Committed = model.Maybe[model.Offset]{}
			}, execute.ExitRemaining, "No commit has shown",
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newRaisedWorld()
			c.prepare(w)
			if result, text := w.run(t, Scope{}); result.Exit() != c.exit || !strings.Contains(text, c.text) || len(w.writes) > 0 {
				t.Errorf("exit code %d after the writes %v: %s", result.Exit(), w.writes, text)
			}
		})
	}
}

func TestRollbackWaitsForARareCommit(t *testing.T) {
	w := newRaisedWorld()
	commitsAt := w.now.Add(5 * 60_000)
	w.groups[0].Offsets[orders0] = 900
	w.eachSleep = func() {
		if w.now >= commitsAt {
			w.groups[0].Offsets[orders0] = logEnd
		}
	}
	if result, text := w.run(t, Scope{}); result.Exit() != execute.ExitDone || w.now < commitsAt {
		t.Errorf("exit code %d: %s", result.Exit(), text)
	}
}

func TestAWaitingRollbackOutlastsABriefFailureOfTheExporter(t *testing.T) {
	for outage, exit := range map[model.Millis]int{minute: execute.ExitDone, hour: execute.ExitUnsure} {
		w := newRaisedWorld()
		failsAt := w.now.Add(2 * minute)
		w.groups[0].Offsets[orders0] = 900
		source := func(ctx context.Context, scope Scope) (Raises, error) {
			if w.now < failsAt {
				return w.raises(ctx, scope)
			}
			w.groups[0].Offsets[orders0] = logEnd
			if w.now < failsAt.Add(outage) {
				return Raises{}, errors.New("503 Service Unavailable")
			}
			return w.raises(ctx, scope)
		}
		result := Executor{Kafka: w, Raises: source, Clock: w}.Run(t.Context(), Scope{})
		if isRestored := len(w.writes) == 1; result.Exit() != exit || isRestored != (exit == execute.ExitDone) {
			t.Errorf("an outage of %v gives %+v after the writes %v", outage.Duration(), result, w.writes)
		}
	}
}

func TestRollbackGoesByTheNamedTopicsAndTheExportersStateTopic(t *testing.T) {
	w := newRaisedWorld()
	w.restore.NeedsTopic, w.edit = "It has changed.", func(a *Raises) { a.StateTopic = "own" }
	if result, text := w.run(t, Scope{Topics: model.Select("clicks")}); result.Exit() != execute.ExitUnsure || len(w.writes) > 0 {
		t.Errorf("an answer about another topic gives exit code %d: %s", result.Exit(), text)
	}
	if result, text := w.run(t, Scope{Topics: model.Select("orders")}); result.Exit() != execute.ExitDone || w.stateTopicRead != "own" {
		t.Errorf("exit code %d after reading %q: %s", result.Exit(), w.stateTopicRead, text)
	}
}

func TestRollbackReportsAChangeThatDoesNotShow(t *testing.T) {
	for want, err := range map[execute.Status]error{execute.Unclear: nil, execute.Failed: execute.ErrDenied} {
		w := newRaisedWorld()
		w.ignoresAlter, w.alterErr = true, err
		if result, text := w.run(t, Scope{}); result.Exit() != execute.ExitUnsure || result.Topics[0].Status != want || len(w.writes) != 1 {
			t.Errorf("got %+v, want %s: %s", result, want, text)
		}
	}
}

func TestAPartOfTheClusterIsNoAllClear(t *testing.T) {
	w := newRaisedWorld()
	w.edit = func(a *Raises) { a.Restores, a.Part = nil, "this exporter covers only a part of the groups" }
	if result := Preview(t.Context(), w.raises, Scope{}); result.Exit() != execute.ExitUnsure {
		t.Errorf("got %+v", result)
	}
}

func TestAKeptRaiseIsRestoredOnlyByName(t *testing.T) {
	w := newRaisedWorld()
	w.restore.Kept = true
	executed, _ := w.run(t, Scope{})
	for _, result := range []Result{Preview(t.Context(), w.raises, Scope{}), executed} {
		if kept := result.Topics[0]; result.Exit() != execute.ExitDone || kept.Status != execute.Kept || !strings.Contains(kept.Detail(), "--topic") || len(w.writes) > 0 {
			t.Errorf("got %+v after the writes %v", result, w.writes)
		}
	}
	if result, text := w.run(t, Scope{Topics: model.Select("orders")}); result.Topics[0].Status != execute.Done || len(w.writes) != 1 {
		t.Errorf("with its name, got %+v: %s", result, text)
	}
}

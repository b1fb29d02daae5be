// Package protect raises a topic's retention before a group loses records, and restores it afterwards. [Decide] makes
// all decisions, and the [Controller] orders the writes: it commits the intent, changes the config, reads it from the
// replicas and commits the result.
package protect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"kafka-retention-exporter/internal/engine/protect/policy"
	"kafka-retention-exporter/internal/engine/rollback"
	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/model"
)

const (
	// stepTimeout bounds how long a step delays the publication of its poll.
	stepTimeout = 8 * time.Second
	// writeWindow is how long after its decision a change may be sent. No successor takes over sooner.
	writeWindow = 5 * time.Second
	// Brokers show a change within about 100 ms. A slower one is confirmed by a later step.
	confirmReads = 4
	confirmPause = 100 * time.Millisecond
)

var errTooLate = fmt.Errorf("it could not be sent within %s of the decision", writeWindow)

// Controller applies the decisions of Decide. It is used from one goroutine.
type Controller struct {
	Policy  *policy.Policy
	Cluster Cluster
	Store   Store
	// Instance tells this process from others.
	Instance string
	Logger   *slog.Logger
	Clock    func() time.Time
	// Sleep waits between two reads of a changed config. nil is time.Sleep.
	Sleep func(time.Duration)

	journal journal
	log     eventLog
	memory  map[string]Memory
	saved   savedOffsets // as the predictor was last told; nil before it was
	acls    commitACLs
	changes map[Reason]int64
	steps   int
}

// step is one run of a Controller.
type step struct {
	*Controller
	in        Input
	decisions []Decision
	failures  map[string]error
	refusals  []Problem // of commits
}

func (c *Controller) now() model.Instant { return model.InstantOf(c.Clock()) }

// Step runs once after each poll that reached a broker.
func (c *Controller) Step(ctx context.Context, p rollback.Poll) *Status {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	if c.Policy.DryRun {
		p.Reviser = nil // a dry run changes no verdict
	}
	s := c.begin(ctx, p, nil, c.Policy.DryRun)
	if !c.Policy.DryRun && c.journal.readErr == nil && !c.journal.taken(c.Instance, c.now()) {
		// The first write shows a missing ACL long before it matters.
		if s.hasWork() || s.hasOffsetsToSave() || !c.journal.writable {
			s.act(ctx)
		} else {
			c.journal.acquired = false
		}
	}
	s.testACLs(ctx)
	status := s.finish(c.Policy.DryRun)
	c.log.update(c.Logger, status, s.decisions)
	return status
}

// Inspect returns the status and writes nothing.
func (c *Controller) Inspect(ctx context.Context, p rollback.Poll) *Status {
	s := c.begin(ctx, p, nil, true)
	s.testACLs(ctx)
	return s.finish(true)
}

// Stop lets another instance take over at once.
func (c *Controller) Stop(ctx context.Context) {
	c.log.stop(c.Logger)
	if c.journal.acquired {
		_ = c.journal.commit(ctx, c.Store, Heartbeat{Instance: c.Instance, At: c.now()}, update{}) // otherwise it waits three polls
		c.journal.acquired = false
	}
}

func (c *Controller) begin(ctx context.Context, p rollback.Poll, release *ReleaseRequest, readOnly bool) *step {
	c.journal.here = p.Snapshot
	c.journal.load(ctx, c.Store, c.Instance, c.now)
	s := &step{Controller: c, in: Input{Poll: p, Policy: c.Policy, Release: release, Memory: c.memory, Starting: c.steps < startingPolls}}
	s.in.offsetsRetention = OffsetsRetention(p.Snapshot)
	c.steps++
	s.in.Unattended = readOnly && !c.journal.taken(c.Instance, c.now())
	s.read(ctx)
	return s
}

// read reads the topics that matter, and decides.
func (s *step) read(ctx context.Context) {
	s.in.Topics, s.in.LogDirs, s.in.LogDirsErr = nil, nil, nil
	state := s.journal.state
	s.in.Now, s.in.State = s.now(), state
	s.in.Readers = &verdict.Readers{Settings: s.in.Readers.Settings, Protected: func(group, topic string) bool { return state.protects(s.Policy, group, topic) }}
	stored := s.in.storedOffsets()
	s.tellPredictor(stored)
	s.in.readers = readersOf(&s.in.Poll, s.Policy)
	s.in.saved = s.in.offsetsToSave(stored)
	if topics := s.in.topicsToRead(); len(topics) > 0 {
		s.in.Topics = s.Cluster.Describe(ctx, topics)
		s.in.LogDirs, s.in.LogDirsErr = s.Cluster.LogDirs(ctx, topics)
	}
	s.decide()
}

// tellPredictor passes on what the state topic knows and the predictor does not, as after a start. The forecasts that
// this step decides on then give each required group its position.
func (s *step) tellPredictor(stored savedOffsets) {
	if s.in.Reviser == nil || s.saved != nil && !stored.hasNewsFor(s.saved) {
		return
	}
	s.in.Report = s.in.Reviser.Revise(rollback.Requirements{Readers: *s.in.Readers, Offsets: stored.lastOffsets(s.in.Snapshot.At), Skips: s.in.State.skips()})
	s.saved = stored
}

func (s *step) decide() {
	s.in.Now, s.in.State, s.in.Failures = s.now(), s.journal.state, s.failures
	s.decisions = Decide(&s.in)
}

// hasWork reports whether the state topic needs a record or, during an extension, a heartbeat.
func (s *step) hasWork() bool {
	return len(s.updates(true).records) > 0 || slices.ContainsFunc(s.decisions, func(d Decision) bool { return d.Status.Extended })
}

func (s *step) hasOffsetsToSave() bool {
	return len(s.updates(true).offsets) > 0 || len(s.restorable(lacksMetadata)) > 0 || len(s.restorable(needsCommit)) > 0
}

// decisionOn returns nil for a topic that was not read.
func (s *step) decisionOn(topic string) *Decision {
	if i := slices.IndexFunc(s.decisions, func(d Decision) bool { return d.Status.Topic == topic }); i >= 0 {
		return &s.decisions[i]
	}
	return nil
}

// updates returns the values that differ from the stored ones.
func (s *step) updates(intents bool) update {
	u, stored, cluster := update{map[string]*Record{}, map[string]*SavedOffsets{}}, &s.journal.stored, s.in.Snapshot.ClusterID
	for i := range s.decisions {
		d := &s.decisions[i]
		record := d.Record
		if intents && d.Intent != nil {
			record = d.Intent
		}
		if record != nil {
			record.Cluster = cmp.Or(cluster, record.Cluster)
		}
		addIfChanged(u.records, stored.Records, d.Status.Topic, record)
	}
	for topic := range stored.Offsets {
		if _, stays := s.in.saved[topic]; !stays {
			u.offsets[topic] = nil
		}
	}
	for topic, saved := range s.in.saved {
		saved.Cluster, saved.Groups = cluster, maps.Clone(saved.Groups)
		addIfChanged(u.offsets, stored.Offsets, topic, &saved)
	}
	return u
}

func (s *step) commit(ctx context.Context, intents bool) bool {
	lasts := max(3*s.in.Interval, model.MillisOf(writeWindow))
	err := s.journal.commit(ctx, s.Store, Heartbeat{Instance: s.Instance, At: s.now(), Lasts: lasts}, s.updates(intents))
	if errors.Is(err, ErrFenced) {
		s.Logger.Info("Another instance of protect has taken over")
		s.journal.load(ctx, s.Store, s.Instance, s.now)
		s.read(ctx)
	}
	return err == nil
}

// act makes the decided changes, the most urgent first, and leaves the decisions as they stand afterwards.
func (s *step) act(ctx context.Context) {
	if !s.journal.acquired {
		last := s.journal.state.Heartbeat
		if !s.journal.acquire(ctx, s.Store) {
			return
		}
		if s.journal.state.Heartbeat != last { // the records may be newer than the configs
			s.read(ctx)
		}
	}
	if s.changeConfigs(ctx) {
		s.restoreOffsets(ctx)
		s.fetchMetadata(ctx)
		if !s.updates(false).isEmpty() && s.journal.acquired && ctx.Err() == nil {
			s.commit(ctx, false)
		}
	}
}

// changeConfigs reports whether this instance may still write.
func (s *step) changeConfigs(ctx context.Context) bool {
	recorded := len(s.updates(true).records) > 0
	if !s.commit(ctx, true) {
		return false
	}
	changes := map[string]map[topicconfig.Key]topicconfig.Setting{}
	for _, d := range s.decisions {
		if d.Intent != nil {
			changes[d.Status.Topic] = d.Changes
		}
	}
	if !recorded && len(changes) == 0 {
		return true
	}
	if len(changes) > 0 {
		s.send(ctx, changes)
		s.confirm(ctx, changes)
	}
	s.decide()
	return ctx.Err() == nil && (s.updates(false).isEmpty() || s.commit(ctx, false)) // otherwise the next step commits the result
}

// send removes from changes those that it does not make. Kafka has no compare-and-set, so it reads each topic last thing.
func (s *step) send(ctx context.Context, changes map[string]map[topicconfig.Key]topicconfig.Setting) {
	s.failures = map[string]error{}
	latest := s.Cluster.Describe(ctx, slices.Sorted(maps.Keys(changes)))
	left := writeWindow - s.now().Sub(s.in.Now).Duration()
	for topic := range changes {
		before, _, _ := s.in.Topics[topic].agreed()
		switch actual, _, err := latest[topic].agreed(); {
		case err != nil:
			s.failures[topic] = fmt.Errorf("read the config: %w", err)
		case left <= 0:
			s.failures[topic] = errTooLate
		case latest[topic].ID == s.in.Topics[topic].ID && maps.Equal(before, actual):
			continue
		default:
			s.in.Topics[topic] = latest[topic]
		}
		delete(changes, topic)
	}
	if len(changes) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, left)
	defer cancel()
	errs := s.Cluster.Alter(ctx, changes)
	for i := range s.decisions {
		d := &s.decisions[i]
		if topic := d.Status.Topic; errs[topic] != nil {
			s.failures[topic] = errs[topic]
			delete(changes, topic)
		} else if changes[topic] != nil {
			s.count(d.Intent.Reason)
			logChange(s.Logger, d)
		}
	}
}

func (c *Controller) count(reason Reason) {
	next := map[Reason]int64{reason: 1} // a Status holds the previous map
	for r, n := range c.changes {
		next[r] += n
	}
	c.changes = next
}

// confirm reads changed topics until their replicas show the changes.
func (s *step) confirm(ctx context.Context, changes map[string]map[topicconfig.Key]topicconfig.Setting) {
	waiting, sleep := slices.Sorted(maps.Keys(changes)), s.Sleep
	if sleep == nil {
		sleep = time.Sleep
	}
	for i := 0; i < confirmReads && len(waiting) > 0 && ctx.Err() == nil; i++ {
		sleep(confirmPause << i / 2)
		latest := s.Cluster.Describe(ctx, waiting)
		waiting = slices.DeleteFunc(waiting, func(topic string) bool {
			actual, _, err := latest[topic].agreed()
			for key, want := range changes[topic] {
				if err != nil || !actual[key].Same(want) {
					return false
				}
			}
			s.in.Topics[topic] = latest[topic]
			return true
		})
	}
}

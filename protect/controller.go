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

	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/unread"
)

const (
	// stepTimeout bounds one Controller.Step. The results of a poll are published only after its step has ended.
	stepTimeout = 8 * time.Second
	// writeWindow is how long after deciding on a change an instance may still send it to the brokers. The instance's
	// heartbeat is valid for at least this long, so no other instance takes over in that time.
	writeWindow = 5 * time.Second
	// confirmReads is the most times that a step reads a config back after changing it. Brokers usually show a change
	// within about 100 ms. If they take longer, a later step confirms the change.
	confirmReads = 4
	// firstConfirmPause is the wait before the first read of a changed config. The wait doubles with each read.
	firstConfirmPause = 50 * time.Millisecond
)

var errTooLate = fmt.Errorf("it could not be sent within %s of the decision", writeWindow)

// Controller applies the decisions of Decide to the cluster. It is used from one goroutine.
//
// Several instances can share a state topic. At each step, an instance is in one of these states:
//
//   - Standby: another instance's heartbeat has not run out. This instance decides and reports, but writes nothing.
//   - Idle: no other instance is active, and nothing needs to be written. This instance sends no heartbeat.
//   - Active: no other instance is active, and a topic is extended or something needs to be written. This instance
//     fences the other writers, and then commits a heartbeat at each step. It returns to standby when it is fenced.
//
// A dry run never writes, and neither does an instance that cannot read the state topic.
//
// Invariant: a config change is sent only after its intent, which has the original value, is committed to the state
// topic, and only within writeWindow of its decision.
type Controller struct {
	Policy  *policy.Policy
	Cluster Cluster
	Store   Store
	// Instance is the unique name of this process in the heartbeat.
	Instance string
	Logger   *slog.Logger
	Clock    func() time.Time
	// Sleep waits between two reads of a changed config. If it is nil, time.Sleep is used.
	Sleep func(time.Duration)

	journal      journal
	log          eventLog
	observations map[string]Observations // The map has, by topic, what the previous step observed of the topic's extension.
	// predictorOffsets are the saved offsets that the predictor was last given. It is nil before the first time.
	predictorOffsets savedOffsets
	acls             commitACLs
	changeCounts     map[Reason]int64 // The map counts this process's config changes.
	steps            int              // This counts the steps, one for each poll, that this process has begun.
}

// step holds the input and the results of one run of a Controller, which follows one poll.
type step struct {
	*Controller
	access           access
	in               Input
	decisions        []Decision
	configFailures   map[string]error // The map has, by topic, why a config change failed.
	recommitFailures []Problem        // Each problem is a failed commit of expired offsets.
}

// access says whether a step may write to the cluster.
type access uint8

const (
	readWrite access = iota
	readOnly
)

// limitChanges has the new setting of each limit that is to change, by topic.
type limitChanges = map[string]map[topicconfig.Key]topicconfig.Setting

func (c *Controller) now() model.Instant { return model.InstantOf(c.Clock()) }

// otherIsActive reports whether the heartbeat of another instance has yet to run out.
func (c *Controller) otherIsActive() bool { return c.journal.heldByOther(c.Instance, c.now()) }

// Step decides on each topic, makes the changes if this instance may write, and returns the status. Call it once after
// each poll that reached a broker.
func (c *Controller) Step(ctx context.Context, p lowering.Poll) *Status {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	access := readWrite
	if c.Policy.DryRun {
		access = readOnly
		p.Reviser = nil // A dry run must not affect alerts, so it must not have the predictor redo its forecasts.
	}
	s := c.begin(ctx, p, nil, access)
	mayWrite := !c.Policy.DryRun && c.journal.readErr == nil && !c.otherIsActive()
	if mayWrite {
		// Until a write has succeeded, act runs even without work, so that a missing ACL shows before it matters.
		if s.hasWork() || s.hasOffsetWork() || !c.journal.writable {
			s.act(ctx)
		} else {
			c.journal.acquired = false // An idle instance sends no heartbeat, so another instance may take over.
		}
	}
	s.checkACLs(ctx)
	status := s.finish()
	c.log.update(c.Logger, status, s.decisions, s.restorableReaders(needsCommit))
	return status
}

// Inspect decides on each topic as Step does, and returns the status, but writes nothing.
func (c *Controller) Inspect(ctx context.Context, p lowering.Poll) *Status {
	s := c.begin(ctx, p, nil, readOnly)
	s.checkACLs(ctx)
	return s.finish()
}

// Stop logs a warning for each topic whose retention stays raised. It then writes a heartbeat that is valid for no
// time, so that another instance can take over at once.
func (c *Controller) Stop(ctx context.Context) {
	c.log.stop(c.Logger)
	if !c.journal.acquired {
		return
	}
	// If this commit fails, the other instances wait three polls for the previous heartbeat to run out.
	_ = c.journal.commit(ctx, c.Store, Heartbeat{Instance: c.Instance, At: c.now(), ValidFor: 0}, update{})
	c.journal.acquired = false
}

// ForgetCluster prepares for the polls of another cluster, which has its own state topic. Like Stop, it logs a warning
// for each topic whose retention stays raised. Only the counts of config changes go on.
func (c *Controller) ForgetCluster() {
	c.log.stop(c.Logger)
	*c = Controller{
		Policy: c.Policy, Cluster: c.Cluster, Store: c.Store, Instance: c.Instance, Logger: c.Logger, Clock: c.Clock, Sleep: c.Sleep,
		changeCounts: c.changeCounts,
	}
}

// begin loads the state topic, and returns a step that has made its decisions but has written nothing. release is nil
// unless the user has run the command "protect release", which restores the original retention on request.
func (c *Controller) begin(ctx context.Context, p lowering.Poll, release *ReleaseRequest, access access) *step {
	c.journal.snapshot = p.Snapshot
	c.journal.load(ctx, c.Store, c.Instance, c.now)
	s := &step{Controller: c, access: access}
	s.in = Input{
		Poll:             p,
		Policy:           c.Policy,
		Release:          release,
		Observations:     c.observations,
		Starting:         c.steps < startingPolls,
		Unattended:       access == readOnly && !c.otherIsActive(),
		OtherIsActive:    c.otherIsActive(),
		offsetsRetention: OffsetsRetention(p.Snapshot),
	}
	if c.Policy.DryRun {
		s.in.savedInDryRun = c.predictorOffsets
	}
	c.steps++
	s.readAndDecide(ctx)
	return s
}

// readAndDecide builds the step's input from the copy of the state topic, reads the configs and log dirs of the topics
// that may need a change, and decides on those topics.
func (s *step) readAndDecide(ctx context.Context) {
	s.in.Topics = nil
	s.in.LogDirs, s.in.LogDirsErr = nil, nil
	state := s.journal.state
	s.in.Now = s.now()
	s.in.State = state
	// Readers says which group must read which topic. The policy and the state topic add to the operator's settings.
	s.in.Readers = &unread.Requirements{
		Settings:  s.in.Readers.Settings,
		Protected: func(group, topic string) bool { return state.protects(s.Policy, group, topic) },
	}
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

// tellPredictor gives the predictor what the state topic has saved: the groups' offsets, and the offset ranges that
// groups may have skipped. It does so only if the predictor may lack them, as after a start. The step then decides on
// the forecasts that the predictor has redone with that knowledge.
func (s *step) tellPredictor(stored savedOffsets) {
	if s.in.Reviser == nil {
		return
	}
	if s.predictorOffsets != nil && !stored.hasNewerThan(s.predictorOffsets) {
		return
	}
	s.in.Report = s.in.Reviser.Revise(lowering.Requirements{
		Readers: *s.in.Readers,
		Offsets: stored.lastOffsets(s.in.Snapshot.At),
		Skips:   s.in.State.skips(),
	})
	s.predictorOffsets = stored
}

// decide computes the step's decisions anew, from the present time, the latest copy of the state topic, and the config
// changes that have failed in this step.
func (s *step) decide() {
	s.in.Now = s.now()
	s.in.State = s.journal.state
	s.in.Failures = s.configFailures
	s.decisions = Decide(&s.in)
}

// hasWork reports whether a topic's Record must be written to the state topic, or a topic's retention is raised, in
// which case this instance must keep sending heartbeats.
func (s *step) hasWork() bool {
	if len(s.uncommitted(withIntents).records) > 0 {
		return true
	}
	return slices.ContainsFunc(s.decisions, func(d Decision) bool { return d.Status.Extended })
}

// hasOffsetWork reports whether any saved consumer offsets must be written to the state topic, still need their commit
// metadata fetched, or have expired in Kafka and must be committed again.
func (s *step) hasOffsetWork() bool {
	return len(s.uncommitted(withIntents).offsets) > 0 ||
		len(s.restorableReaders(lacksMetadata)) > 0 ||
		len(s.restorableReaders(needsCommit)) > 0
}

// decisionOn returns the decision on a topic, or nil if the step did not read that topic.
func (s *step) decisionOn(topic string) *Decision {
	if i := slices.IndexFunc(s.decisions, func(d Decision) bool { return d.Status.Topic == topic }); i >= 0 {
		return &s.decisions[i]
	}
	return nil
}

// recordChoice says which Record to write to the state topic for a topic whose config is about to change.
type recordChoice uint8

const (
	withIntents    recordChoice = iota // Write Decision.Intent, which announces the change.
	withoutIntents                     // Write Decision.Record, which describes the config as it is.
)

// uncommitted returns the Records and saved offsets that have yet to be written to the state topic. It also sets the
// cluster ID in the Records that it compares. For a topic whose config is about to change, choice selects between the
// Record that announces the change (Intent) and the Record of the config as it is.
func (s *step) uncommitted(choice recordChoice) update {
	u := update{records: map[string]*Record{}, offsets: map[string]*SavedOffsets{}}
	stored := &s.journal.stored
	clusterID := s.in.Snapshot.ClusterID
	for i := range s.decisions {
		d := &s.decisions[i]
		record := d.Record
		if choice == withIntents && d.Intent != nil {
			record = d.Intent
		}
		if record != nil {
			record.Cluster = cmp.Or(clusterID, record.Cluster)
		}
		addIfChanged(u.records, stored.Records, d.Status.Topic, record)
	}
	for topic := range stored.Offsets {
		if _, stays := s.in.saved[topic]; !stays {
			u.offsets[topic] = nil
		}
	}
	for topic, saved := range s.in.saved {
		saved.Cluster = clusterID
		saved.Groups = maps.Clone(saved.Groups)
		addIfChanged(u.offsets, stored.Offsets, topic, &saved)
	}
	return u
}

// commit writes a heartbeat and all uncommitted values to the state topic, and reports whether that succeeded. If
// another instance has taken over, commit loads what that instance wrote and decides again.
func (s *step) commit(ctx context.Context, choice recordChoice) bool {
	validFor := max(3*s.in.Interval, model.MillisOf(writeWindow))
	heartbeat := Heartbeat{Instance: s.Instance, At: s.now(), ValidFor: validFor}
	err := s.journal.commit(ctx, s.Store, heartbeat, s.uncommitted(choice))
	if errors.Is(err, ErrFenced) {
		s.Logger.Info("Another instance of protect has taken over")
		s.journal.load(ctx, s.Store, s.Instance, s.now)
		s.readAndDecide(ctx)
	}
	return err == nil
}

// act acquires the state topic and makes the step's writes, the most urgent first: config changes, commits of expired
// offsets, and the metadata of saved offsets. Afterwards s.decisions reflects the config changes.
func (s *step) act(ctx context.Context) {
	if !s.journal.acquired {
		heartbeatBefore := s.journal.state.Heartbeat
		if !s.journal.acquire(ctx, s.Store) {
			return
		}
		// If the heartbeat differs, the earlier load missed a write to the state topic. The decisions then rest on old
		// state and possibly old configs, so they are made again.
		if s.journal.state.Heartbeat != heartbeatBefore {
			s.readAndDecide(ctx)
		}
	}
	if !s.changeConfigs(ctx) {
		return
	}
	s.restoreOffsets(ctx)
	s.fetchMetadata(ctx)
	if s.uncommitted(withoutIntents).isEmpty() {
		return
	}
	if s.journal.acquired && ctx.Err() == nil {
		s.commit(ctx, withoutIntents)
	}
}

// changeConfigs writes the intended config changes to the state topic, sends them to the brokers, waits for the
// replicas to show them, and writes the result to the state topic. It reports whether the step may go on writing.
func (s *step) changeConfigs(ctx context.Context) bool {
	recordsChange := len(s.uncommitted(withIntents).records) > 0
	// This write also renews the heartbeat, so it is made even if no Record has changed.
	if !s.commit(ctx, withIntents) {
		return false
	}
	changes := limitChanges{}
	for _, d := range s.decisions {
		if d.Intent != nil {
			changes[d.Status.Topic] = d.Changes
		}
	}
	if !recordsChange && len(changes) == 0 {
		return true
	}
	if len(changes) > 0 {
		s.send(ctx, changes)
		s.confirm(ctx, changes)
	}
	s.decide()
	if ctx.Err() != nil {
		return false // Time is up, so the next step writes the result to the state topic.
	}
	if s.uncommitted(withoutIntents).isEmpty() {
		return true
	}
	return s.commit(ctx, withoutIntents)
}

// send alters the topics' configs, and deletes from changes each topic that it did not alter. Kafka has no
// compare-and-set, so send first reads the topics again, and skips any topic that has changed since the decision.
func (s *step) send(ctx context.Context, changes limitChanges) {
	s.configFailures = map[string]error{}
	latest := s.Cluster.Describe(ctx, slices.Sorted(maps.Keys(changes)))
	timeLeft := writeWindow - s.now().Sub(s.in.Now).Duration()
	for topic := range changes {
		decidedOn, _, _ := s.in.Topics[topic].agreedLimits()
		actual, _, err := latest[topic].agreedLimits()
		unchanged := latest[topic].ID == s.in.Topics[topic].ID && maps.Equal(decidedOn, actual)
		switch {
		case err != nil:
			s.configFailures[topic] = fmt.Errorf("read the config: %w", err)
			delete(changes, topic)
		case timeLeft <= 0:
			s.configFailures[topic] = errTooLate
			delete(changes, topic)
		case !unchanged:
			s.in.Topics[topic] = latest[topic] // The config has changed, so the next decision uses the new one.
			delete(changes, topic)
		}
	}
	if len(changes) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, timeLeft)
	defer cancel()
	errs := s.Cluster.Alter(ctx, changes)
	for i := range s.decisions {
		d := &s.decisions[i]
		topic := d.Status.Topic
		if errs[topic] != nil {
			s.configFailures[topic] = errs[topic]
			delete(changes, topic)
		} else if changes[topic] != nil {
			s.countChange(d.Intent.Reason)
			logChange(s.Logger, d)
		}
	}
}

// countChange counts one config change. It replaces the map of counts, because an immutable Status shares the old map.
func (c *Controller) countChange(reason Reason) {
	counts := map[Reason]int64{}
	maps.Copy(counts, c.changeCounts)
	counts[reason]++
	c.changeCounts = counts
}

// confirm reads the changed topics, at most confirmReads times, until their replicas show the changes. It stores the
// new description of each confirmed topic in the step's input.
func (s *step) confirm(ctx context.Context, changes limitChanges) {
	sleep := s.Sleep
	if sleep == nil {
		sleep = time.Sleep
	}
	waiting := slices.Sorted(maps.Keys(changes))
	for attempt := range confirmReads {
		if len(waiting) == 0 || ctx.Err() != nil {
			return
		}
		sleep(firstConfirmPause << attempt)
		latest := s.Cluster.Describe(ctx, waiting)
		var stillWaiting []string
		for _, topic := range waiting {
			if latest[topic].shows(changes[topic]) {
				s.in.Topics[topic] = latest[topic]
			} else {
				stillWaiting = append(stillWaiting, topic)
			}
		}
		waiting = stillWaiting
	}
}

// shows reports whether all replicas that responded have the wanted settings.
func (d Description) shows(wanted map[topicconfig.Key]topicconfig.Setting) bool {
	actual, _, err := d.agreedLimits()
	for key, setting := range wanted {
		if err != nil || !actual[key].Same(setting) {
			return false
		}
	}
	return true
}

package recovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
)

// The leaders get readBackLimit to report a new limit, and are asked again after each readBackPause.
const (
	readBackLimit = maxPolls * shortestPoll
	readBackPause = 250 * time.Millisecond
)

// These are the reasons why a raise remains.
const (
	diskUnknown     = "the free disk space is unknown"
	needsUnlimited  = "a limit would have to be unlimited"
	needsLocalLimit = "local.retention.* would have to change too"
	limitChanged    = "a limit has changed since the exporter read it"
	raiseIsNew      = "it came into the plan during this run"
)

var errNotInForce = errors.New("the raise was accepted, but a leader still reports the old limit")

// decideRaise returns the raise to make on a topic with the present limits. Its status is Planned if there is one to
// send, and it then has a Detail if a further limit stays too low.
func decideRaise(planned verdict.PlannedRaise, present TopicLimits, o Options) Raise {
	raise := Raise{Topic: planned.Topic(), From: present.OnLeaders, ExtraDisk: planned.ExtraDisk, Shrunk: planned.Shrunk}
	hasRisen := false
	for _, key := range topicconfig.Keys() {
		wanted, lowest := planned.Limits.Get(key), present.OnLeaders.Get(key)
		if wanted == 0 {
			continue
		}
		hasRisen = hasRisen || key.KeepsLess(planned.From.Get(key), lowest)
		if !key.KeepsLess(lowest, wanted) {
			continue
		}
		// A topic's own value replaces the default of every broker, so it must not be below any of them.
		value := key.Normalize(topicconfig.Longest(wanted, present.Highest.Get(key)))
		if value == topicconfig.Unlimited {
			raise.Detail = needsUnlimited
			continue
		}
		raise.To = raise.To.With(key, value)
	}
	hasChange := raise.To != topicconfig.Limits{}
	switch {
	case !hasChange && raise.Detail == "":
		raise.Status = Unchanged
	case !hasChange:
		raise.Status = Remains
	case hasRisen: // An earlier run may have made this raise, with the values of its own time.
		raise.Status, raise.Detail = Remains, limitChanged
	case planned.Change.ResetLocalRetention:
		raise.Status, raise.Detail = Remains, needsLocalLimit
	case !planned.DiskKnown && !o.IgnoreDisk:
		raise.Status, raise.Detail = Remains, diskUnknown
	default:
		raise.Status = Planned
	}
	return raise
}

// raise makes those raises of the plan that this run has not yet decided on, in one request, and reads them back. It reports
// whether Kafka now has higher limits than the plan knows of.
func (r *run) raise(ctx context.Context) (limitsAreNewer bool, err error) {
	due := r.dueRaises()
	if len(due) == 0 {
		return false, nil
	}
	topics := slices.Sorted(maps.Keys(due))
	present := r.Kafka.Limits(ctx, topics)
	changes := map[string]map[topicconfig.Key]topicconfig.Setting{}
	raises := map[string]*Raise{}
	for _, topic := range topics {
		planned := due[topic]
		if err := present[topic].Err; err != nil {
			raises[topic] = &Raise{Topic: topic, From: planned.From, To: planned.Limits}
			r.failRaise(raises[topic], err)
			continue
		}
		r.inForce[topic] = present[topic].OnLeaders
		raises[topic] = new(decideRaise(planned, present[topic], r.Options))
		if raises[topic].Status == Planned {
			changes[topic] = settingsOf(raises[topic].To)
		}
	}
	if len(changes) > 0 {
		refused := r.Kafka.Alter(ctx, changes)
		for _, topic := range slices.Sorted(maps.Keys(refused)) {
			r.failRaise(raises[topic], refused[topic])
		}
		err = r.readBack(ctx, raises)
	}
	count := map[Status]int{}
	for _, topic := range topics {
		raise := raises[topic]
		r.result.Raises = append(r.result.Raises, *raise)
		count[raise.Status]++
		limitsAreNewer = limitsAreNewer || raise.Status == Done || raise.Status == Unchanged || raise.Detail == limitChanged
	}
	r.reportRaises(count)
	return limitsAreNewer, err
}

// dueRaises returns, by topic, the raises of the plan that the result lacks. It first drops from the result each raise that
// was put off until a newer plan, if this is one.
func (r *run) dueRaises() map[string]verdict.PlannedRaise {
	due := map[string]verdict.PlannedRaise{}
	for _, planned := range r.plan().Raises {
		due[planned.Topic()] = planned
	}
	r.result.Raises = slices.DeleteFunc(r.result.Raises, func(raise Raise) bool {
		planned, isInPlan := due[raise.Topic]
		return raise.Detail == limitChanged && (!isInPlan || r.isOpen(planned))
	})
	for _, raise := range r.result.Raises {
		delete(due, raise.Topic)
	}
	return due
}

// isOpen reports whether a raise of the plan starts from a limit that Kafka still has, as far as this run knows.
func (r *run) isOpen(planned verdict.PlannedRaise) bool {
	inForce, wasRead := r.inForce[planned.Topic()]
	for _, key := range topicconfig.Keys() {
		if planned.Limits.Get(key) != 0 && !key.KeepsLess(planned.From.Get(key), inForce.Get(key)) {
			return true
		}
	}
	return !wasRead
}

func settingsOf(limits topicconfig.Limits) map[topicconfig.Key]topicconfig.Setting {
	settings := map[topicconfig.Key]topicconfig.Setting{}
	for _, key := range topicconfig.Keys() {
		if value := limits.Get(key); value != 0 {
			settings[key] = topicconfig.Setting{Value: value, Source: model.SourceTopic}
		}
	}
	return settings
}

// readBack waits until every leader reports the raises that were sent. A leader can delete records by the old limit after
// Kafka has acknowledged the new one.
func (r *run) readBack(ctx context.Context, raises map[string]*Raise) error {
	deadline := r.Clock.Now().Add(model.MillisOf(readBackLimit))
	waiting := slices.DeleteFunc(slices.Sorted(maps.Keys(raises)), func(topic string) bool { return raises[topic].Status != Planned })
	for len(waiting) > 0 {
		present := r.Kafka.Limits(ctx, waiting)
		isLastTry := !r.Clock.Now().Before(deadline)
		waiting = slices.DeleteFunc(waiting, func(topic string) bool {
			err := checkInForce(raises[topic].To, present[topic])
			switch {
			case err == nil:
				raises[topic].Status = Done
				r.inForce[topic] = present[topic].OnLeaders
			case isLastTry:
				r.failRaise(raises[topic], err)
			}
			return err == nil || isLastTry
		})
		if len(waiting) == 0 {
			break
		}
		if err := r.sleep(ctx, readBackPause); err != nil {
			for _, topic := range waiting {
				raises[topic].Status, raises[topic].Detail = Remains, "it was sent, but not read back"
			}
			return err
		}
	}
	return nil
}

// checkInForce returns nil if all leaders report at least the limits to.
func checkInForce(to topicconfig.Limits, present TopicLimits) error {
	if err := cmp.Or(present.Err, present.Unanswered); err != nil {
		return fmt.Errorf("the raise was accepted, but cannot be read back: %w", err)
	}
	for _, key := range topicconfig.Keys() {
		if key.KeepsLess(present.OnLeaders.Get(key), to.Get(key)) {
			return errNotInForce
		}
	}
	return nil
}

func (r *run) failRaise(raise *Raise, err error) {
	raise.Status, raise.Detail = Failed, err.Error()
	r.raiseFailures.add(raise.Topic, err)
}

func (r *run) reportRaises(count map[Status]int) {
	if n := count[Done]; n > 0 {
		r.report("Raised the retention of %s.", human.Count(n, "topic"))
	}
	if n := count[Unchanged]; n > 0 {
		r.report("The retention of %s is already high enough.", human.Count(n, "topic"))
	}
	if n := count[Remains] + count[Failed]; n > 0 {
		r.report("The retention of %s was not raised.", human.Count(n, "topic"))
	}
}

// addFurtherRaises adds the raises of the last plan that this run has not decided on, or that go beyond those it has made.
func (r *run) addFurtherRaises() {
	due := r.dueRaises()
	isRaised := map[string]bool{}
	for _, raise := range r.result.Raises {
		isRaised[raise.Topic] = raise.Status == Done && raise.Detail == "" || raise.Status == Unchanged
	}
	for _, planned := range r.plan().Raises {
		_, isDue := due[planned.Topic()]
		if isDue || isRaised[planned.Topic()] && r.isOpen(planned) && r.isTooLow(planned) {
			r.result.Raises = append(r.result.Raises, Raise{
				Topic: planned.Topic(), From: planned.From, To: planned.Limits, ExtraDisk: planned.ExtraDisk, Shrunk: planned.Shrunk,
				Status: Remains, Detail: raiseIsNew,
			})
		}
	}
}

// isTooLow reports whether a limit in force is below that of a raise.
func (r *run) isTooLow(planned verdict.PlannedRaise) bool {
	return checkInForce(planned.Limits, TopicLimits{OnLeaders: r.inForce[planned.Topic()]}) != nil
}

// leaveRaises adds a step for each reason why raises remain.
func (r *Result) leaveRaises() {
	topics := map[string][]string{}
	for _, raise := range r.Raises {
		topics[raise.Detail] = append(topics[raise.Detail], raise.Topic)
	}
	if names := topics[diskUnknown]; names != nil {
		r.leave(NeedsIgnoreDisk, "The brokers do not report their free disk space, so %s will not be raised. If there is room, run this command again with --ignore-disk.", list(names))
	}
	if names := topics[needsUnlimited]; names != nil {
		r.leave(NeedsOperator, "A limit of %s would have to be unlimited, which this command never sets. Check the disks, and use the command on the group's status page.", list(names))
	}
	if names := topics[needsLocalLimit]; names != nil {
		r.leave(NeedsOperator, "The brokers accept a raise of %s only with a change of local.retention.*, which this command does not make. Use the command on the group's status page.", list(names))
	}
	if names := slices.Concat(topics[limitChanged], topics[raiseIsNew]); names != nil {
		r.leave(NeedsAnotherRun, "The latest plan still raises %s. Run this command again after the exporter's next poll.", list(names))
	}
}

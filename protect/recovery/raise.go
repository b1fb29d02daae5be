package recovery

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
)

var (
	errNotInForce = errors.New("the raise was accepted, but a leader still reports the old limit")
	errUndone     = errors.New("the raise was undone, as Strimzi and Terraform do; make it where the topic is defined")
)

// decideRaise returns the raise to make on a topic with the present limits. Its status is Planned if there is one to
// send, and it then has an Obstacle if a further limit stays too low.
func decideRaise(planned plan.PlannedRaise, present TopicLimits, o Options) Raise {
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
			raise.Obstacle = needsUnlimited
			continue
		}
		raise.To = raise.To.With(key, value)
	}
	hasChange := raise.To != topicconfig.Limits{}
	switch {
	case !hasChange && raise.Obstacle == noObstacle:
		raise.Status = execute.Unchanged
	case !hasChange:
		raise.Status = execute.Remains
	case hasRisen: // An earlier run may have made this raise, with the values of its own time.
		raise.Outcome = remains(limitChanged)
	case planned.Change.ResetLocalRetention:
		raise.Outcome = remains(needsLocalLimit)
	case planned.SizeUnknown && !o.IgnoreDisk:
		raise.Outcome = remains(sizeUnknown)
	case !planned.DiskKnown && !o.IgnoreDisk:
		raise.Outcome = remains(diskUnknown)
	default:
		raise.Status = execute.Planned
	}
	return raise
}

// raise makes the raises that are due, in one request, and reads them back. It reports whether Kafka now has higher limits than
// the plan knows of.
func (r *run) raise(ctx context.Context) (limitsAreNewer bool, err error) {
	due := r.dueRaises()
	if len(due) == 0 {
		return false, nil
	}
	topics := slices.Sorted(maps.Keys(due))
	present := r.Kafka.Limits(ctx, topics)
	changes := map[string]map[topicconfig.Key]topicconfig.Setting{}
	for topic, planned := range due {
		if err := present[topic].Err; err != nil {
			r.raises[topic] = &Raise{Outcome: failed(err), Topic: topic, From: planned.From, To: planned.Limits, isTransient: execute.IsTransient(err)}
			continue
		}
		r.inForce[topic] = present[topic].OnLeaders
		raise := decideRaise(planned, present[topic], r.Options)
		r.raises[topic] = &raise
		if raise.Status == execute.Planned {
			changes[topic] = settingsOf(raise.To)
		}
	}
	if len(changes) > 0 {
		err = r.alter(ctx, changes)
	}
	count := map[execute.Status]int{}
	for _, topic := range topics {
		raise := r.raises[topic]
		count[raise.Status]++
		limitsAreNewer = limitsAreNewer || raise.Status == execute.Done || raise.Status == execute.Unchanged || raise.Obstacle == limitChanged
	}
	r.reportRaises(count)
	return limitsAreNewer, err
}

// dueRaises returns, by topic, the raises of the plan that the run has not decided on, or tries again. It first forgets each
// raise that was put off until a newer plan, if this is one.
func (r *run) dueRaises() map[string]plan.PlannedRaise {
	due := map[string]plan.PlannedRaise{}
	for _, planned := range r.plan().Raises {
		due[planned.Topic()] = planned
	}
	for topic, raise := range r.raises {
		planned, isInPlan := due[topic]
		isFromOlderPlan := raise.Obstacle == limitChanged && (!isInPlan || r.isOpen(planned))
		if isFromOlderPlan {
			delete(r.raises, topic)
		} else if !raise.isTransient {
			delete(due, topic)
		}
	}
	return due
}

// isOpen reports whether a raise of the plan starts from a limit that Kafka still has, as far as this run knows.
func (r *run) isOpen(planned plan.PlannedRaise) bool {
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

// alter sends the changes, and waits until every leader reports them. A leader can delete records by the old limit after Kafka has
// acknowledged the new one. A request that has failed may take effect too.
func (r *run) alter(ctx context.Context, changes map[string]map[topicconfig.Key]topicconfig.Setting) error {
	errs := r.Kafka.Alter(ctx, changes)
	var waiting []string
	for _, topic := range slices.Sorted(maps.Keys(changes)) {
		if err := errs[topic]; err != nil && !execute.IsTransient(err) {
			r.raises[topic].Outcome = failed(err)
		} else {
			waiting = append(waiting, topic)
		}
	}
	if len(waiting) == 0 {
		return nil
	}
	return execute.AwaitKafka(ctx, r.Clock, func() bool {
		present := r.Kafka.Limits(ctx, waiting)
		waiting = slices.DeleteFunc(waiting, func(topic string) bool {
			r.readBack(r.raises[topic], present[topic], errs[topic])
			return r.raises[topic].Status == execute.Done
		})
		return len(waiting) == 0
	})
}

// readBack sets the outcome of a raise that was sent, from the topic's present limits. sendErr is the error of its request.
func (r *run) readBack(raise *Raise, present TopicLimits, sendErr error) {
	err := checkInForce(raise.To, present)
	raise.isTransient = err != nil && sendErr != nil
	switch {
	case err == nil:
		raise.Status, raise.Err = execute.Done, nil
		r.inForce[raise.Topic] = present.OnLeaders
	case sendErr != nil:
		raise.Status, raise.Err = execute.Unclear, execute.MayTakeEffect(sendErr)
	case errors.Is(err, errNotInForce):
		raise.Status, raise.Err = execute.Failed, err
	default:
		raise.Status, raise.Err = execute.Unclear, err
	}
}

// recheckRaises compares the raises that were sent with the limits that Kafka has now.
func (r *run) recheckRaises(limits map[string]TopicLimits) {
	for topic, raise := range r.raises {
		present, wasRead := limits[topic]
		switch err := checkInForce(raise.To, present); {
		case !wasRead:
		case raise.Status == execute.Done && errors.Is(err, errNotInForce):
			raise.Outcome = failed(errUndone)
		case raise.Status == execute.Unclear && err == nil:
			r.readBack(raise, present, nil)
		}
	}
}

// checkInForce returns nil if all leaders report at least the limits to.
func checkInForce(to topicconfig.Limits, present TopicLimits) error {
	if err := present.failure(); err != nil {
		return fmt.Errorf("the raise was accepted, but cannot be read back: %w", err)
	}
	for _, key := range topicconfig.Keys() {
		if key.KeepsLess(present.OnLeaders.Get(key), to.Get(key)) {
			return errNotInForce
		}
	}
	return nil
}

func (r *run) reportRaises(count map[execute.Status]int) {
	if n := count[execute.Done]; n > 0 {
		r.report("Raised the retention of %s.", human.Count(n, "topic"))
	}
	if n := count[execute.Unchanged]; n > 0 {
		r.report("The retention of %s is already high enough.", human.Count(n, "topic"))
	}
	if n := count[execute.Remains] + count[execute.Failed] + count[execute.Unclear]; n > 0 {
		r.report("The retention of %s was not raised.", human.Count(n, "topic"))
	}
}

// addFurtherRaises adds the raises of the last plan that the run has not decided on, or that go beyond those it has made.
func (r *run) addFurtherRaises() {
	for _, planned := range r.plan().Raises {
		topic := planned.Topic()
		raise, inForce := r.raises[topic], r.inForce[topic]
		switch {
		case raise == nil:
			r.raises[topic] = &Raise{
				Outcome: remains(raiseIsNew), Topic: topic, From: planned.From, To: planned.Limits, ExtraDisk: planned.ExtraDisk, Shrunk: planned.Shrunk,
			}
		case raise.Err == nil && raise.Obstacle == noObstacle && r.isOpen(planned) && inForce.KeepsLess(inForce.After(planned.Limits)):
			raise.Obstacle = raiseIsNew
		}
	}
}

package protect

import (
	"errors"
	"maps"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

// configs holds a topic's retention.ms and retention.bytes.
type configs map[topicconfig.Key]Config

var errDisagree = errors.New("its replicas have different limits")

// agreedLimits merges the replicas' configs into one for each limit, retention.ms and retention.bytes. It fails unless
// all replicas have the same override, or all inherit the limit. Where the brokers' defaults differ, it returns the
// config whose default keeps the fewest records. mixedDefaults is set if the replicas inherit different values.
func (d Description) agreedLimits() (merged configs, mixedDefaults bool, err error) {
	if d.Err != nil {
		return nil, false, d.Err
	}
	for _, broker := range slices.Sorted(maps.Keys(d.Replicas)) {
		if merged == nil {
			merged = maps.Clone(d.Replicas[broker])
		}
		for key, config := range d.Replicas[broker] {
			soFar := merged[key]
			if !soFar.Same(config.Setting) {
				return nil, false, errDisagree
			}
			if soFar.Value != config.Value {
				mixedDefaults = true
			}
			if key.KeepsLess(config.Default, soFar.Default) {
				merged[key] = config
			}
		}
	}
	if keys := topicconfig.Keys(); len(merged) != len(keys[:]) {
		return nil, false, errors.New("no replica returned its limits")
	}
	return merged, mixedDefaults, nil
}

// reconcile updates the record to match the topic's actual config. limit.Previous and limit.Next are the settings
// before and after the last change. Any other value is someone else's, unless it was still in flight. lateRaise is set if
// such a write has arrived after the extension had ended.
func (r *Record) reconcile(now model.Instant, actual configs) (lateRaise bool) {
	wasExtended := r.extended()
	stillPending := false
	foreignChange := false
	for i := range r.Limits {
		limit := &r.Limits[i]
		config := actual[limit.Key]
		switch {
		case config.Same(limit.Next):
		case r.Pending && config.Same(limit.Previous):
			stillPending = true
		default:
			wasRaised := r.mayBeRaised(limit)
			isLate := limit.takeLateWrite(config.Setting)
			if r.Pending && !limit.Next.Same(limit.Previous) {
				limit.stopAwaiting()
			}
			if isLate {
				lateRaise = lateRaise || !wasExtended && limit.isOurs(config.Setting)
			} else if wasRaised || limit.isOurs(config.Setting) {
				limit.yieldTo(config.Setting)
				foreignChange = foreignChange || wasRaised
			}
			limit.Next = config.Setting
		}
		if limit.isOurs(config.Setting) && limit.Original.Inherited() {
			limit.Original.Value = config.Default // A restore would bring back the brokers' present default.
		}
	}
	if foreignChange {
		r.ChangedByOthers = true
		r.At = now
		r.Unsafe = ""
	}
	justApplied := r.Pending && !stillPending
	endedBeforeRecovery := justApplied && r.Reason.suspendsGroups()
	if foreignChange || endedBeforeRecovery {
		for i := range r.Groups {
			g := &r.Groups[i]
			g.Suspended, g.OnceMore = true, false
			g.ByAge = g.ByAge && r.Reason == MaxDuration && !foreignChange
		}
	}
	r.Pending = r.Pending && stillPending
	return lateRaise
}

// extended reports whether the topic may have a retention limit that protect has raised, judging by r alone.
func (r *Record) extended() bool {
	for i := range r.Limits {
		if r.mayBeRaised(&r.Limits[i]) {
			return true
		}
	}
	return false
}

// mayBeRaised reports whether one of the record's limits may have a value that protect wrote. While a change is
// pending, the topic may have the value from before that change (Previous) or from after it (Next).
func (r *Record) mayBeRaised(limit *Limit) bool {
	if limit.isOurs(limit.Next) {
		return true
	}
	return r.Pending && limit.isOurs(limit.Previous)
}

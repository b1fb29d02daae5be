package readers

import (
	"slices"
	"sort"

	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/model"
)

// Topic has the groups that read a topic or did so lately, sorted by name.
type Topic struct {
	Readers []Reader
	Traffic
	Watched model.Millis
}

// Reason is what a judgement has to say about a group.
type Reason uint8

// These are the values of a Reason.
const (
	Recurs   Reason = iota // It loses records, because its period or a lag that recurred does not fit.
	Backlog                // It may lose records, because its present backlog does not fit.
	SeenOnce               // It may lose records, because a lag that was seen once does not fit.
	InDoubt                // It may lose records under any lower limit, because of its standing.
	Replayed               // It is only named: the lag of a replay does not fit.
	LeftOut                // It is only named, because of its standing.
)

// Remark is a reason with its group. Key is the limit that does not fit, if there is one.
type Remark struct {
	Reader
	Reason Reason
	Key    topicconfig.Key
}

// Judgement has all remarks on some limits, by group. The limits fit if each remark only names its group.
type Judgement []Remark

// For returns the remarks that have one of some reasons.
func (j Judgement) For(reasons ...Reason) Judgement {
	return slices.DeleteFunc(slices.Clone(j), func(r Remark) bool { return !slices.Contains(reasons, r.Reason) })
}

// OfExpected returns the remarks on the groups that are expected to read on.
func (j Judgement) OfExpected() Judgement {
	return slices.DeleteFunc(slices.Clone(j), func(r Remark) bool { return !r.Standing.IsExpected() })
}

// Judge says whom some limits fail, if each lag is followed by an outage. The outage may be 0.
func (t Topic) Judge(limits topicconfig.Limits, outage model.Millis) (j Judgement) {
	for _, r := range t.Readers {
		if r.Standing.IsLeftOut() {
			j = append(j, Remark{Reader: r, Reason: LeftOut})
			continue
		}
		remarkIfBelow := func(needed topicconfig.Limits, reason Reason) bool {
			for _, k := range topicconfig.Keys() {
				if k.KeepsLess(limits.Get(k), needed.Get(k)) {
					j = append(j, Remark{r, reason, k})
					return true
				}
			}
			return false
		}
		if !remarkIfBelow(t.Needs(r.Usual(), outage), Recurs) {
			remarkIfBelow(t.Needs(t.AtBusiest(r.Largest()), outage), SeenOnce)
		}
		remarkIfBelow(t.Needs(r.Backlog, outage), Backlog)
		remarkIfBelow(topicconfig.Limits{Age: r.Replay.Largest}, Replayed)
		if r.Standing != Reads {
			j = append(j, Remark{Reader: r, Reason: InDoubt})
		}
	}
	return j
}

// Needs returns the limits that keep a lag which an outage follows. They are at least a twentieth above that lag, because it
// goes on growing after the last poll that sees it.
func (t Topic) Needs(lag topicconfig.Limits, outage model.Millis) topicconfig.Limits {
	if sizeIsUnknown := lag.Size == 0; sizeIsUnknown {
		lag = t.AtBusiest(lag)
	}
	return topicconfig.Limits{
		Age:  model.Sum(lag.Age, max(outage, lag.Age/20)),
		Size: model.Sum(lag.Size, max(t.MostWritten(outage), lag.Size/20)),
	}
}

// AtBusiest returns a lag with the size that it would have at the busiest time.
func (t Topic) AtBusiest(lag topicconfig.Limits) topicconfig.Limits {
	lag.Size = max(lag.Size, t.MostWritten(lag.Age-t.Delay))
	return lag
}

// Survives returns the longest outage that may follow a lag under some limits, or model.UnlimitedAge, and the rule that ends it.
func (t Topic) Survives(limits, lag topicconfig.Limits) (outage model.Millis, rule model.Rule) {
	outage = model.UnlimitedAge
	if limits.Age >= 0 {
		outage, rule = max(0, limits.Age-lag.Age), model.RuleTime
	}
	overflows := func(outage model.Millis) bool { return t.Needs(lag, outage).Size > limits.Size }
	if limits.Size < 0 || !overflows(outage) {
		return outage, rule
	}
	const step = 10_000 // The steps up to model.UnlimitedAge fit into 32 bits.
	steps := sort.Search(int(outage/step), func(n int) bool { return overflows(model.Millis(n+1) * step) })
	return model.Millis(steps) * step, model.RuleSize
}

package statuspage

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"slices"
	"strconv"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/unread"
	"kafka-retention-exporter/verdict/wording"
)

// amounts describe one or more partitions: the sum of their unread offsets, the highest used ratio and the worst lag.
type amounts struct {
	partitions int
	unread     total[model.Offset]
	used       total[float64]
	lag        verdict.Lag
	lagTopic   string // the topic of that lag
	// belowLogStart is set if a partition's next unread record has been deleted.
	belowLogStart bool
	// stopped is set if the group is stalled or has no members on a partition with a commit and unread records.
	stopped bool
	// reasons says why some partitions have no forecast.
	reasons []forecast.Reason
}

func amountsOf(f forecast.Pair, requirement unread.Requirement) amounts {
	a := amounts{
		partitions: 1, unread: totalOf(advice.Unread(f)), used: totalOf(usedRatio(&f)), belowLogStart: view.IsLost(f),
		lag: verdict.PairLag(&f, requirement), lagTopic: f.Key.Topic,
		stopped: f.Status == forecast.StatusStopped && f.Lag().Or(0) > 0 && !f.HasUncommittedBacklog(),
	}
	if reason, isUnknown := f.Quality.Reason.Get(); isUnknown {
		a.reasons = []forecast.Reason{reason}
	}
	return a
}

// usedRatio estimates the ratio of a group that keeps up from the age of its lag, because no lookup dates such new records.
func usedRatio(f *forecast.Pair) model.Maybe[float64] {
	age, isDated := f.Backlog.Age.Get()
	if f.Backlog.Used.IsKnown() || !isDated || f.State != model.Known(forecast.CaughtUp) {
		return f.Backlog.Used
	}
	return model.Known(float64(age) / float64(max(1, f.Log.Lifetime.Or(model.UnlimitedAge))))
}

// awaitsDeletion reports whether unread records have outlived the retention, and all are still in the log.
func (a *amounts) awaitsDeletion() bool { return a.used.Or(0) > 1 && !a.belowLogStart }

// usedText formats the used ratio. More than 100% would look like a loss, which it need not be.
func (a *amounts) usedText() string {
	if a.used.Or(0) > 1 {
		return "over the limit"
	}
	return a.used.text(percentText)
}

func (a *amounts) add(b amounts) {
	a.partitions, a.belowLogStart = a.partitions+b.partitions, a.belowLogStart || b.belowLogStart
	a.stopped = a.stopped || b.stopped
	for _, reason := range b.reasons {
		a.reasons = appendNew(a.reasons, reason)
	}
	a.unread.add(b.unread, view.Sum)
	a.used.add(b.used, view.Max)
	if verdict.CompareLags(b.lag, a.lag) > 0 {
		a.lagTopic = b.lagTopic
	}
	a.lag.Add(b.lag)
}

// row is a group, one of its topics or a partition. Only the rows that a page shows are formatted. Requests share
// the rows of groups and topics, and must not modify them.
type row struct {
	// TopicRow is the most urgent of a group. That of a partition has a risk and a deadline, but no severity.
	view.TopicRow
	amounts
	// loss is that of the verdict. A group also has the loss of any other topic with the same severity.
	loss verdict.Loss
	// owners are the distinct owners, sorted. A topic has at most one, and a partition none.
	owners   []string
	topics   []*row        // of a group
	pair     int           // of a partition: its index in the report
	polledAt model.Instant // It is 0 for a partition.
}

// isAtRisk reports whether a row has an alert, or will soon have one.
func (r *row) isAtRisk() bool { return r.Severity != "" || r.DueSoon }

// hasStopped reports whether a topic row has unread records that its group should read, and is not reading. The cause
// also covers a group whose first commit is overdue.
func (r *row) hasStopped() bool {
	return !r.Requirement.Exempt() && (r.stopped || r.Cause == verdict.Stalled && r.unread.Or(0) > 0)
}

// lossIsFinished reports whether a topic row has lost records, and has none at stake.
func (r *row) lossIsFinished() bool {
	atStake := r.Risk == verdict.Losing || r.Risk == verdict.Skipped || r.Deadline != model.Known(model.Forever)
	return r.loss != verdict.NoLoss && !atStake
}

// timeLeft returns the time until a row's deadline.
func (r *row) timeLeft(now model.Instant) string { return wording.TimeLeft(r.earliest(), r.loss, now) }

// earliest returns a row's verdict with its deadline. That of a group is the earliest on the topics that it is expected to read,
// which need not be the topic with the highest severity. Only an alert takes the place of an unknown deadline.
func (r *row) earliest() *verdict.Verdict {
	earliest := *r.Verdict
	for _, t := range r.topics {
		counts := t.IsExpected() && (t.isAtRisk() || r.Deadline.IsKnown())
		earliest.AtMost = earliest.AtMost || counts && t.AtMost
		if counts && t.Deadline.Or(model.Forever) < earliest.Deadline.Or(model.Forever) {
			earliest.Deadline, earliest.Topic = t.Deadline, t.Topic
		}
	}
	return &earliest
}

// topicRows returns a row for each verdict, sorted by group, and the names of the groups that are set apart.
func topicRows(v *view.View) (rows []*row, abandoned map[string]bool) {
	abandoned = map[string]bool{}
	for group := range v.RowsByGroup {
		if view.IsSetApart(group) {
			abandoned[group[0].Group] = true
		}
		for _, listed := range group {
			rows = append(rows, topicRow(v, listed))
		}
	}
	return rows, abandoned
}

func topicRow(v *view.View, listed view.TopicRow) *row {
	r := &row{TopicRow: listed, polledAt: v.Report.At, loss: verdict.LossOf(listed.Verdict, v.Pair)}
	if owner := v.Owner(r.Group, r.Topic); owner != "" {
		r.owners = []string{owner}
	}
	for i := r.From; i < r.To; i++ {
		r.add(amountsOf(v.Pair(i), r.Requirement))
	}
	if reason, isUnknown := v.Report.UnknownGroups[r.Group]; isUnknown {
		r.reasons = appendNew(r.reasons, reason)
	}
	r.lag = verdict.LagOf(r.Verdict)
	return r
}

// groupRows folds topic rows, which must be sorted by group.
func groupRows(topics []*row) (groups []*row) {
	for i, t := range topics {
		if i == 0 || t.Group != topics[i-1].Group {
			groups = append(groups, &row{TopicRow: t.TopicRow, polledAt: t.polledAt})
		}
		g := groups[len(groups)-1]
		g.topics = topics[i-len(g.topics) : i+1]
		g.add(t.amounts)
		if byUrgency(t, g) < 0 || g.Requirement.Exempt() && !t.Requirement.Exempt() {
			g.TopicRow = t.TopicRow
		}
	}
	for _, g := range groups {
		g.owners = ownersOf(g.topics)
		g.loss = slices.MinFunc(g.topics, lossFirst).loss
	}
	return groups
}

// lossFirst orders the topics of one group by severity, then those with a loss before the others, then by urgency.
func lossFirst(a, b *row) int {
	return cmp.Or(
		cmp.Compare(b.SeverityRank(), a.SeverityRank()), cmp.Compare(b.loss.Rank(), a.loss.Rank()),
		ordering{column: byTime}.compare(a, b),
	)
}

// ownersOf returns the distinct owners of some rows, sorted.
func ownersOf(rows []*row) (owners []string) {
	for _, r := range rows {
		owners = append(owners, r.owners...)
	}
	slices.Sort(owners)
	return slices.Compact(owners)
}

// partitionRows returns the partitions of a topic row that the filter selects.
func (s scene) partitionRows(topic *row, only filter) (rows []*row) {
	v, partitions := s.View, s.partitions()
	for i := topic.From; i < topic.To; i++ {
		f := v.Pair(i)
		if first := partitions.Deadlines(topic.Verdict, f)[0]; only.selectsPartition(&f, topic.Verdict, first.Risk) {
			own := &verdict.Verdict{Group: topic.Group, Topic: topic.Topic, Partition: f.Key.Partition, Risk: first.Risk, Deadline: first.At}
			own.From, own.To, own.Requirement = i, i+1, topic.Requirement
			rows = append(rows, &row{Verdict: own, amounts: amountsOf(f, topic.Requirement), loss: verdict.LossOf(own, v.Pair), pair: i})
		}
	}
	return rows
}

// ofGroup returns the topic rows of one group.
func ofGroup(topics []*row, group string) []*row {
	from, _ := slices.BinarySearchFunc(topics, group, func(r *row, name string) int { return cmp.Compare(r.Group, name) })
	to := from
	for to < len(topics) && topics[to].Group == group {
		to++
	}
	return topics[from:to]
}

// resolveGroups returns the group IDs that the names stand for. Links carry the ID itself, alerts and dashboards its
// label value, and the filter form its displayed name.
func resolveGroups(topics []*row, names model.Selection) model.Selection {
	var byOtherName map[string]string
	ids := slices.Clone(names)
	for i, name := range names {
		if len(ofGroup(topics, name)) > 0 {
			continue
		}
		if byOtherName == nil {
			byOtherName = groupsByOtherName(topics)
		}
		ids[i] = cmp.Or(byOtherName[name], name)
	}
	return model.Select(ids...)
}

// groupsByOtherName maps each label value and displayed name to the first group ID that has it.
func groupsByOtherName(topics []*row) map[string]string {
	ids := map[string]string{}
	for _, r := range slices.Backward(topics) {
		ids[view.LabelValue(r.Group)] = r.Group
		ids[nameText(r.Group)] = r.Group
	}
	return ids
}

// resolveGroup is resolveGroups for one name.
func resolveGroup(topics []*row, name string) string {
	return firstOf(resolveGroups(topics, model.Select(name)))
}

// rowID identifies a group, or a group and topic, in URLs and element IDs. It is a hash, because names can be very long.
type rowID uint64

func topicID(group, topic string) rowID {
	h := fnv.New64a()
	fmt.Fprint(h, topic, "/", group) // a topic name has no slash
	return rowID(h.Sum64())
}

func groupID(group string) rowID { return topicID(group, "*") }

func (id rowID) String() string { return strconv.FormatUint(uint64(id), 36) }

func parseRowID(text string) (rowID, bool) {
	id, err := strconv.ParseUint(text, 36, 64)
	return rowID(id), err == nil
}

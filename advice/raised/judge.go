package raised

import (
	"cmp"
	"maps"
	"slices"

	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/objection"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/unread"
	"kafka-retention-exporter/verdict/wording"
)

// judge asks whether the raised topic can be rolled back. It also updates the record's notes on who depends on the raise, and
// since when a rollback has been safe.
func (r *record) judge(in *Input, brokerDefaults func() defaults) Raise {
	topic := in.Snapshot.Topics[r.Topic]
	raise := Raise{Topic: r.Topic, groups: r.For, change: r.describeChange()}
	raise.restore = Restore{Topic: r.Topic, TopicID: topic.ID, Partitions: topic.Partitions, Limits: r.rememberedLimits(), Kept: r.Kept}
	ranges, known := settingRangesOf(topic, in.Interval)
	if !known {
		unreadable := lowering.Unseen(lowering.Rollback, "its config cannot be read")
		return raise.with(r.settle(unreadable, longestSettle, in.Report.At))
	}
	wayBack := r.wayBack(topic, ranges, brokerDefaults)
	raise.wayBack, raise.whatIf = wayBack, r.whatIfCommand(wayBack, in.Snapshot)
	raise.restore.Limits, raise.restore.NeedsTopic, raise.restore.Command = wayBack.changes, r.whyOnlyByName(wayBack), wayBack.command

	forecasts := in.AllUnder(r.Topic, wayBack.limits)
	all := r.objections(in, wayBack, forecasts)
	if atRisk := all.Of(objection.Loses, objection.WouldAlert, objection.Skipped, objection.Expired).Groups(); len(atRisk) > 0 {
		r.Behind = sortedSet(append(r.Behind, atRisk...))
		r.Behind = r.Behind[:min(len(r.Behind), maxGroups)]
		r.LastAtRisk = in.Report.At
	}
	raise.restore.Readers = judgedReaders(&in.Poll, r.Topic, forecasts)
	return raise.with(r.settle(all, wayBack.settlingTime(in.Interval), in.Report.At))
}

// objections returns what speaks against a way back. forecasts are those of all groups under its limits.
func (r *record) objections(in *Input, wayBack wayBack, forecasts *forecast.TopicReport) objection.List {
	habits := in.Habits.Readers(r.Topic, in.Snapshot, in.Report)
	q := lowering.Question{
		Asker: lowering.Rollback, Topic: r.Topic, Present: wayBack.present, Lower: wayBack.limits, Forecasts: forecasts,
		Habits: habits, Remarks: habits.Judge(wayBack.limits, readers.Rollback()),
	}
	q.Found.Add(objection.WouldAlert, in.WouldAlert(&r.oldJudge, r.Topic, forecasts)...)
	for _, read := range in.Snapshot.Topics[r.Topic].Settings {
		settings, _ := read.Get()
		q.Found.AddDetails(objection.LocalLimit, topicconfig.LocalConflicts(settings, wayBack.limits)...)
	}
	r.forgetReturned(forecasts, in.Readers)
	for _, group := range r.Behind {
		switch {
		case in.Readers.IsRequired(group, r.Topic):
			q.Found.Add(objection.RequiredAbsent, group)
		case habits.Reader(group).Standing.IsLeftOut(): // It was deleted, or the predictor says whether it may return.
			q.Found.Add(objection.Absent, group)
		default:
			q.Found.Add(objection.Remembered, group)
		}
	}
	return lowering.Judge(&in.Poll, q)
}

// forgetReturned keeps in r.Behind only the groups whose committed offsets have vanished, and that are not exempt.
func (r *record) forgetReturned(forecasts *forecast.TopicReport, requirements *unread.Requirements) {
	r.Behind = slices.DeleteFunc(r.Behind, func(group string) bool {
		hasOffset := func(f forecast.Pair) bool { return f.Key.Group == group && f.Position.IsCommitted() }
		return requirements.IsExempt(group, r.Topic) || slices.ContainsFunc(forecasts.Pairs, hasOffset)
	})
}

// objector is a group, or else the topic, which stands for the objections that nobody can accept.
type objector struct {
	group   string
	isTopic bool
}

// settle adds an objection for each group whose own have ended less than wait ago. Each group has its own time, so that a
// rollback that accepts its loss need not wait.
func (r *record) settle(all objection.List, wait model.Millis, now model.Instant) objection.List {
	if r.clearSince == nil {
		r.clearSince = map[objector]model.Instant{{isTopic: true}: r.SafeSince}
	}
	for who, since := range r.clearSince {
		r.clearSince[who] = cmp.Or(since, now)
	}
	r.SafeSince = cmp.Or(r.SafeSince, now)
	for _, o := range all.Blocking() {
		who := objector{isTopic: true}
		if o.CanBeAccepted() {
			who = objector{group: o.Group}
		}
		r.clearSince[who], r.SafeSince = 0, 0
	}
	byGroup := func(a, b objector) int { return cmp.Compare(a.group, b.group) }
	for _, who := range slices.SortedFunc(maps.Keys(r.clearSince), byGroup) {
		switch since := r.clearSince[who]; {
		case since == 0:
			continue
		case now.Sub(since) < wait:
			effect := lowering.EffectOf(objection.Settling, lowering.Rollback)
			all = append(all, objection.Objection{Kind: objection.Settling, Effect: effect, Group: who.group, OfTopic: who.isTopic, Detail: wording.Timestamp(since.Add(wait))})
		default:
			delete(r.clearSince, who)
		}
	}
	switch {
	case all.Allows():
		r.AnnouncedAt = cmp.Or(r.AnnouncedAt, now)
	case r.LastAtRisk == now:
		r.AnnouncedAt = 0
	}
	return all
}

// whyOnlyByName says in whole sentences why the command restores the topic only with --topic, or returns "".
func (r *record) whyOnlyByName(wayBack wayBack) string {
	switch {
	case wayBack.fallenDefault != "":
		return wayBack.fallenDefault
	case r.ChangedLater:
		return "Its limits were changed while no alert called for that, so someone may want to keep them."
	}
	return ""
}

package protect

import (
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/verdict/objection"
	"kafka-retention-exporter/verdict/topicconfig"
)

// considerRestore decides whether an extended topic gets its original retention back. It handles every reason except
// low disk space, which diskBudget.restoreForSpace decides for all topics together.
func (t *topic) considerRestore() {
	if !t.extended {
		t.out.Observations = Observations{}
		return
	}
	t.updateRisk()
	whyWait := t.trackRecovery()
	if t.actualConfig == nil {
		return // Without the topic's config, it is unknown which limits still have a value that protect wrote.
	}
	if request := t.in.Release; request != nil {
		allowed := request.Force || t.record.Risk.Why == ""
		if request.includes(t.name) && allowed {
			t.restore(Released, "protect release was run")
		}
		return
	}
	switch coveredByDefault := t.keysReachedByDefault(); {
	case t.in.Now >= t.record.End:
		t.restore(MaxDuration, "max_duration has passed")
	case len(coveredByDefault) > 0:
		t.newIntent(DefaultRaised, "the brokers' default is no lower")
		t.restoreKeys(coveredByDefault)
	case whyWait == "":
		t.restore(Recovered, "its groups have recovered")
	default:
		t.out.Status.Note = strings.TrimSpace("The restore waits: " + whyWait + ". " + t.record.Risk.Cure)
		if t.record.Wait != nil {
			t.out.Status.Note += " To restore it anyway, run protect release --force."
		}
	}
}

// trackRecovery updates for how long all its groups have been caught up. It returns a clause that
// says why the original retention cannot be restored yet, or "" if it can. The groups must normally stay caught up for
// release_after, except after a late raise: one that the brokers applied after its extension had ended.
func (t *topic) trackRecovery() (whyWait string) {
	observations := &t.out.Observations
	behind, releaseAfter := t.groupStillBehind()
	recoveredSince := observations.recoveredSince.Or(t.in.Now)
	allRecovered := behind == "" && t.hasCurrentForecast()
	observations.recoveredSince = model.MaybeOf(recoveredSince, allRecovered)
	newcomer := t.trackJoiningGroups(releaseAfter)
	if stayedRecovered := allRecovered && t.in.Now.Sub(recoveredSince) >= releaseAfter; stayedRecovered {
		t.beginWait()
	}

	switch {
	case t.record.Risk.Why != "":
		return t.record.Risk.Why
	case behind != "":
		return "group " + human.Escape(behind) + " has not recovered"
	case t.lateRaise:
		return ""
	case newcomer != "":
		return "group " + human.Escape(newcomer) + " has members and has not committed yet"
	case t.in.Now.Sub(recoveredSince) < releaseAfter:
		return "its groups have not stayed recovered for release_after (" + human.Duration(releaseAfter) + ")"
	}
	return ""
}

// trackJoiningGroups remembers since when each group has had members but no committed offset on the topic. It returns a
// group for which that began less than wait ago, or "". Such a group may be about to read the topic, so it delays the
// return to the original retention, but only for wait, because some groups never commit.
func (t *topic) trackJoiningGroups(wait model.Millis) (newcomer string) {
	joiningSince := map[string]model.Instant{}
	for _, group := range t.objections.With(objection.Delays).Groups() {
		since, known := t.out.Observations.joiningSince[group]
		if !known {
			since = t.in.Now
		}
		joiningSince[group] = since
		if t.in.Now.Sub(since) < wait {
			newcomer = group
		}
	}
	t.out.Observations.joiningSince = joiningSince
	return newcomer
}

// groupStillBehind returns a group that has not caught up and that matches a rule or is in the topic's Record, or "" if
// there is none. It also returns the longest release_after among the rules of the topic's groups, which is how long
// they must stay caught up before the original retention is restored.
func (t *topic) groupStillBehind() (behind string, releaseAfter model.Millis) {
	anyGroupHasRule := false
	for _, pairs := range t.reportUnder(t.restoredLimits).Groups() {
		group := pairs[0].Key.Group
		rule := t.in.Policy.RuleFor(group, t.name)
		if rule != nil {
			anyGroupHasRule = true
			releaseAfter = max(releaseAfter, rule.ReleaseAfter)
		}
		isProtected := rule != nil || t.record.group(group) != nil
		if isProtected && !t.groupRecovered(pairs) {
			behind = group
		}
	}
	if !anyGroupHasRule { // The groups may have been deleted, so the rules that match the topic set the wait.
		releaseAfter = t.releaseAfterOfTopic()
	}
	return behind, releaseAfter
}

// releaseAfterOfTopic returns the longest release_after of the rules that match the topic, or the default if none does.
func (t *topic) releaseAfterOfTopic() model.Millis {
	var longest model.Maybe[model.Millis]
	for i := range t.in.Policy.MatchingTopic(t.name) {
		longest = model.Known(max(longest.Or(0), t.in.Policy.Rules[i].ReleaseAfter))
	}
	return longest.Or(policy.DefaultReleaseAfter)
}

// keysReachedByDefault returns the limits that protect has raised from an inherited value, and whose broker default now
// keeps at least as much as the raised value. Deleting the topic's overrides of these limits loses nothing.
func (t *topic) keysReachedByDefault() (keys []topicconfig.Key) {
	for _, key := range t.raisedKeys() {
		config := t.actualConfig[key]
		if t.record.limit(key).Original.Inherited() && !key.KeepsLess(config.Default, config.Value) {
			keys = append(keys, key)
		}
	}
	return keys
}

// raisedKeys returns the topic's limits that have a value which protect wrote.
func (t *topic) raisedKeys() (keys []topicconfig.Key) {
	for _, key := range topicconfig.Keys() {
		if t.hasOurValue(key) {
			keys = append(keys, key)
		}
	}
	return keys
}

// restore decides to give the topic its original retention back, even if that loses records. In that case, the Unsafe
// field of the announced change says why. why is the reason for the restore, as a clause that can follow "because".
func (t *topic) restore(reason Reason, why string) {
	intent := t.newIntent(reason, why)
	intent.Unsafe = t.record.Risk.Why
	t.restoreKeys(t.raisedKeys())
}

// restoreKeys adds to the planned config change that the given limits go back to their original settings. The caller
// must have begun that change with newIntent.
func (t *topic) restoreKeys(keys []topicconfig.Key) {
	for _, key := range keys {
		limit := t.out.Intent.limit(key)
		limit.Next = limit.Original
		t.out.Changes[key] = limit.Original
	}
}

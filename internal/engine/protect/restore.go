package protect

import (
	"slices"

	"kafka-retention-exporter/internal/engine/protect/policy"
	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

// considerRestore decides on every restore but that for lack of disk space.
func (t *topic) considerRestore() {
	if !t.extended {
		t.out.Memory = Memory{}
		return
	}
	waitsFor := t.releaseWaitsFor()
	switch request := t.in.Release; {
	case t.actual == nil:
	case request != nil:
		if (request.Topic == "" || request.Topic == t.name) && (request.Force || t.out.Safety.Safe()) {
			t.restore(Released, "protect release was run")
		}
	case t.in.Now >= t.record.End:
		t.restore(MaxDuration, "max_duration has passed")
	case len(t.overtaken()) > 0:
		t.intend(DefaultRaised, "the brokers' default is no lower")
		t.restoreKeys(t.overtaken())
	case waitsFor == "":
		t.restore(Recovered, "its groups have recovered")
	default:
		t.out.Status.Note = "The restore waits: " + waitsFor + "."
	}
}

// releaseWaitsFor returns what keeps an extension from its ordinary end, or "".
func (t *topic) releaseWaitsFor() string {
	m, now := &t.out.Memory, t.in.Now
	behind, wait := t.stillBehind()
	since := m.calmSince.Or(now)
	m.calmSince = model.MaybeOf(since, behind == "" && t.forecastable())

	joining, newcomer := map[string]model.Instant{}, ""
	for _, group := range t.out.Safety.Joining {
		seen, known := m.joining[group]
		if joining[group] = model.MaybeOf(seen, known).Or(now); now.Sub(joining[group]) < wait && !t.late {
			newcomer = group
		}
	}
	m.joining = joining

	switch {
	case !t.out.Safety.Safe():
		return t.out.Safety.Why()
	case behind != "":
		return "group " + human.Escape(behind) + " has not recovered"
	case newcomer != "":
		return "group " + human.Escape(newcomer) + " has members and has not committed yet"
	case now.Sub(since) < wait && !t.late:
		return "its groups have not stayed recovered for release_after (" + human.Duration(wait) + ")"
	}
	return ""
}

// stillBehind returns a named or protected group that has not recovered, and the longest release_after.
func (t *topic) stillBehind() (behind string, wait model.Millis) {
	named := false
	for _, pairs := range byGroup(t.under(t.restored)) {
		group := pairs[0].Key.Group
		rule := t.in.Policy.For(group, t.name)
		if rule != nil {
			named, wait = true, max(wait, rule.ReleaseAfter)
		}
		if (rule != nil || t.record.group(group) != nil) && !t.recovered(pairs) {
			behind = group
		}
	}
	if !named {
		wait = t.releaseAfterOfTopic()
	}
	return behind, wait
}

// releaseAfterOfTopic returns the longest release_after of the topic's rules, for when their groups have been deleted.
func (t *topic) releaseAfterOfTopic() model.Millis {
	var longest model.Maybe[model.Millis]
	for i := range t.in.Policy.Rules {
		if rule := &t.in.Policy.Rules[i]; rule.Topic.MatchString(t.name) {
			longest = model.Known(max(longest.Or(0), rule.ReleaseAfter))
		}
	}
	return longest.Or(policy.DefaultReleaseAfter)
}

// overtaken returns our overrides that keep no more than the default would.
func (t *topic) overtaken() []topicconfig.Key {
	return slices.DeleteFunc(t.held(), func(key topicconfig.Key) bool {
		return !t.record.limit(key).Original.Inherited() || key.KeepsLess(t.actual[key].Default, t.actual[key].Value)
	})
}

func (t *topic) held() []topicconfig.Key {
	keys := topicconfig.Keys()
	return slices.DeleteFunc(keys[:], func(key topicconfig.Key) bool { return !t.holds(key) })
}

// restore decides to end the extension, safe or not.
func (t *topic) restore(reason Reason, why string) {
	t.intend(reason, why).Unsafe = t.out.Safety.Why()
	t.restoreKeys(t.held())
}

func (t *topic) restoreKeys(keys []topicconfig.Key) {
	for _, key := range keys {
		l := t.out.Intent.limit(key)
		l.Next, t.out.Changes[key] = l.Original, l.Original
	}
}

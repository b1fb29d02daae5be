package random

import (
	"maps"
	"math"
	"slices"
	"strings"

	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
)

// This file works out what a pull request does from its definitions and the simulated cluster. It never asks the product.

func (r *loweringRun) definedTopics() (topics []definedTopic) {
	for _, d := range r.pullRequest.definitions {
		defined := definedTopic{definition: d}
		if t := r.story.Topic(d.topic); t != nil {
			defined.inCluster = t.OwnConfigs()
		}
		topics = append(topics, defined)
	}
	return topics
}

// changesTo returns the values that the tool sets on a topic, and player.Inherited for each override that it removes.
// inDoubt is what a tool that may remove an override turns out to do.
func (f *format) changesTo(t definedTopic, inDoubt removal) configs {
	changes := configs{}
	for key := range t.inCluster {
		effect := f.ofForeign
		if _, wasDefined := t.before[key]; wasDefined {
			effect = f.ofRemoved
		}
		if effect == removes || effect == mayRemove && inDoubt == removes {
			changes[key] = player.Inherited
		}
	}
	maps.Copy(changes, t.after)
	maps.DeleteFunc(changes, func(key, value string) bool { return key == unrelatedConfig || t.inCluster[key] == value })
	return changes
}

// applyPullRequest does what the tool does after the merge. The twin keeps all its topics as they are.
func (r *loweringRun) applyPullRequest() {
	r.noteLowering()
	inDoubt := removes
	if r.oneIn(4) {
		inDoubt = keeps
	}
	for _, t := range r.definedTopics() {
		if t.deletesTopic() {
			r.run("delete-topic " + t.topic)
			t.inCluster = nil
		}
		changes := r.pullRequest.format.changesTo(t, inDoubt)
		if isManaged := t.fate != isDeleted && t.fate != isUnmanaged; isManaged && len(changes) > 0 {
			r.run("topic " + t.topic + " " + changes.String())
		}
	}
}

// mayDeleteSooner reports whether the pull request could make any record go earlier.
func (r *loweringRun) mayDeleteSooner() bool {
	format, defaults := r.pullRequest.format, configs(r.story.Inherited())
	return slices.ContainsFunc(r.definedTopics(), func(t definedTopic) bool {
		if t.fate != stays {
			return t.deletesTopic()
		}
		now := resolved(defaults, t.inCluster, nil)
		return slices.ContainsFunc([]removal{keeps, removes}, func(inDoubt removal) bool {
			return keepsLess(now, resolved(defaults, t.inCluster, format.changesTo(t, inDoubt)))
		})
	})
}

// resolved returns all configs of a topic after some changes.
func resolved(defaults, overrides, changes configs) configs {
	all := maps.Clone(defaults)
	maps.Copy(all, overrides)
	for key, value := range changes {
		if value == player.Inherited {
			value = defaults[key]
		}
		all[key] = value
	}
	return all
}

// number returns infinity for no limit.
func (c configs) number(key string) float64 {
	if n := judges.Number(c[key]); n >= 0 {
		return n
	}
	return math.Inf(1)
}

// farAbove is how many times its largest size a cap must be for no log to reach it.
const farAbove = 10

func keepsLess(now, then configs) bool {
	has := func(c configs, policy string) bool { return strings.Contains(c[cleanupPolicy], policy) }
	gains := func(policy string) bool { return has(then, policy) && !has(now, policy) }
	falls := func(key string) bool { return then.number(key) < now.number(key) }
	// No topic of these stories gets more than a record a second on a partition.
	largestLog := (then.number(retentionMs) + then.number(segmentMs)) / float64(sim.Second) * sim.RecordBytes
	reachesCap := falls(retentionBytes) && then.number(retentionBytes) < farAbove*largestLog
	switch {
	case gains("delete"), gains("compact"), falls(segmentMs), falls(segmentBytes):
		return true
	case has(then, "compact") && falls(deleteRetentionMs):
		return true
	}
	return has(then, "delete") && (falls(retentionMs) || reachesCap)
}

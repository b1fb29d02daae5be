package rollback

// This file decides whether the exporter's answer and the config in Kafka let a topic be restored. A refusal has
// whole sentences. It names no topic or partition, so that topics with the same reason share a line.

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/verdict/topicconfig"
)

const runAgain = " Run this command again in a minute."

var errRaisesAreStale = errors.New("the exporter's last poll is stale; its status page says why")

// ask returns the exporter's latest answer, unless that is stale or cannot be right.
func (s Scope) ask(ctx context.Context, source RaiseSource) (Raises, error) {
	raises, err := source(ctx, s)
	if err != nil {
		return Raises{}, err
	}
	if raises.Stale {
		return Raises{}, errRaisesAreStale
	}
	for _, restore := range raises.Restores {
		if !s.Topics.Matches(restore.Topic) || !isValid(restore) {
			return Raises{}, fmt.Errorf("the exporter's answer about the topic %q is not valid", restore.Topic)
		}
	}
	return raises, nil
}

// isValid reports whether a restore changes a limit, and sets no value that Kafka would take for unlimited.
func isValid(restore raised.Restore) bool {
	isRaised := func(l raised.Limit) bool { return l.Raised }
	setsUnlimited := func(l raised.Limit) bool { return l.Raised && !l.Old.Inherited() && l.Old.Value < 0 }
	return slices.ContainsFunc(restore.Limits[:], isRaised) && !slices.ContainsFunc(restore.Limits[:], setsUnlimited)
}

// outcome checks the exporter's answer. The status is Planned if the topic goes on to the last look at Kafka.
func (s Scope) outcome(restore raised.Restore) Outcome {
	const nameIt = " To restore it, name it with --topic."
	o := Outcome{Restore: restore, Status: execute.Remains}
	isNamed := slices.Contains(s.Topics, restore.Topic)
	switch {
	case restore.Kept && !isNamed:
		o.Status = execute.Kept
		o.Refusal = "Nobody went back when that became safe, so the raise counts as meant to stay." + nameIt
	case restore.NeedsTopic != "" && !isNamed:
		o.Refusal = strings.TrimSpace(restore.Refusal + " " + restore.NeedsTopic + nameIt)
	case restore.Refusal == "":
		o.Status = execute.Planned
	}
	return o
}

// oldSettings returns what a restore writes.
func oldSettings(restore raised.Restore) map[topicconfig.Key]topicconfig.Setting {
	settings := map[topicconfig.Key]topicconfig.Setting{}
	for i, key := range topicconfig.Keys() {
		if limit := restore.Limits[i]; limit.Raised {
			settings[key] = limit.Old
		}
	}
	return settings
}

// isRestored reports whether all replicas have the old limits.
func isRestored(restore raised.Restore, present TopicSettings) bool {
	for key, old := range oldSettings(restore) {
		differs := func(replica map[topicconfig.Key]protect.Config) bool { return !replica[key].Same(old) }
		if slices.ContainsFunc(present.Replicas, differs) {
			return false
		}
	}
	return present.Err == nil
}

// checkSettings compares the topic in Kafka with the one that the exporter has judged. It fails if it needs a default that is unknown.
func checkSettings(restore raised.Restore, present TopicSettings) (refusal string, _ error) {
	idsAreKnown := restore.TopicID != model.TopicID{} && present.ID != model.TopicID{}
	if idsAreKnown && restore.TopicID != present.ID || restore.Partitions != present.Partitions {
		return "The topic was created again, or has got partitions, since the exporter's poll." + runAgain, nil
	}
	for i, key := range topicconfig.Keys() {
		limit := restore.Limits[i]
		deletesOverride := limit.Raised && limit.Old.Inherited()
		for _, replica := range present.Replicas {
			config := replica[key]
			hasChanged := !normalized(key, config.Setting).Same(normalized(key, limit.Present))
			keepsLessThanJudged := !deletesOverride && key.KeepsLess(config.Value, limit.Old.Value)
			switch {
			case hasChanged, keepsLessThanJudged:
				return "Its " + string(key) + " in Kafka is not the one that the exporter has judged." + runAgain, nil
			case deletesOverride && present.DefaultsErr != nil:
				return "", present.DefaultsErr
			case deletesOverride && key.KeepsLess(config.Default, limit.Old.Value):
				return fmt.Sprintf("Without its override, %s would be the brokers' default of %s, but the exporter has judged %s. "+
					"Raise that default again, or set the topic's %[1]s yourself.",
					key, key.Format(config.Default), key.Format(limit.Old.Value)), nil
			}
		}
		if local, hasOwn := present.Local[key]; hasOwn && limit.Raised && key.KeepsLess(limit.Old.Value, local) {
			return fmt.Sprintf("Its local.%s of %s is above the old %[1]s, which Kafka does not allow. Lower local.%[1]s to at most %[3]s first.",
				key, key.Format(local), key.Format(limit.Old.Value)), nil
		}
	}
	return "", nil
}

func normalized(key topicconfig.Key, s topicconfig.Setting) topicconfig.Setting {
	s.Value = key.Normalize(s.Value)
	return s
}

package doctor

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/advice/visibility"
	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/connection/diagnosis"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/alertconfig"
)

const waitLonger = "If this persists, raise --poll.interval or watch fewer topics and groups."

// checkPoll reports the slow brokers, and the problems of the last poll that no ACL explains, once per cause. A timeout is only
// a warning, unless timeouts have left the poll with nothing to watch.
func checkPoll(snap *model.Snapshot, c collector.Config, watchesNothing bool) (results []diagnosis.Result) {
	reported := map[string]bool{}
	for _, p := range snap.Problems {
		if _, denied := acl.Of(p); denied || reported[p.Cause] || deniedConnectSource(p, c) != nil {
			continue
		}
		reported[p.Cause] = true
		r := failure(diagnosis.Poll, diagnosis.Cause(p.Cause), cmp.Or(p.Detail, p.Cause), "")
		r.Subject = "stage " + string(p.Stage)
		if p.HasBroker {
			r.Subject += fmt.Sprintf(" on broker %d", p.Broker)
		}
		if p.Class == model.ProblemDeadline && snap.Reached {
			r.Fix = waitLonger
			if !watchesNothing {
				r.Status = diagnosis.Warning
			}
		}
		results = append(results, r)
	}
	if len(results) == 0 {
		results = append(results, passed(diagnosis.Poll, "read "+human.Count(len(snap.Topics), "topic")+" and "+human.Count(len(snap.Groups), "group")))
	}
	return append(results, slowBrokers(snap)...)
}

func slowBrokers(snap *model.Snapshot) (results []diagnosis.Result) {
	for _, id := range slices.Sorted(maps.Keys(snap.Brokers)) {
		if slowest := snap.Brokers[id].SlowestRequest; slowest != "" {
			r := warning(diagnosis.Poll, diagnosis.SlowBroker, "it answers slowly: "+slowest,
				"Check the broker's load. A poll waits for two thirds of --poll.interval, so raise that if the broker gets slower.")
			r.Subject = fmt.Sprint("broker ", id)
			results = append(results, r)
		}
	}
	return results
}

// describeLogDirs says which broker's files a sidecar has read. checkPoll reports those that it could not read.
func describeLogDirs(snap *model.Snapshot) []diagnosis.Result {
	local, ok := snap.Local.Get()
	if !ok {
		return nil
	}
	files := fmt.Sprintf("read the segment files of %s in the log dirs of broker %d", human.Count(len(local.Replicas), "replica"), local.ID)
	return []diagnosis.Result{passed(diagnosis.Poll, files)}
}

func describePlatform(snap *model.Snapshot) []diagnosis.Result {
	platform := snap.Platform
	name := platform.String()
	if platform.Evidence != "" {
		name += " (" + platform.Evidence + ")"
	} else if releases := releasesOf(snap); len(releases) > 0 {
		name += " (protocol of " + strings.Join(releases, " and ") + ")"
	}
	lacks := platform.Lacks
	if lacksFreeSpace(snap) {
		lacks |= model.LocalStorage
	}
	if offered := (^lacks).Names(); len(offered) > 0 {
		name += "; offers " + strings.Join(offered, ", ")
	}
	results := append([]diagnosis.Result{passed(diagnosis.Platform, name)}, limitsOfOlderBrokers(snap)...)
	if platform.Lacks == 0 {
		return results
	}
	limits := warning(diagnosis.Platform, diagnosis.NotOffered, "does not offer "+strings.Join(platform.Lacks.Names(), ", "), "")
	if platform.Lacks.Has(model.EmptyGroups) {
		limits.Fix = "Name the groups with --group.name, or a group that has stopped may be missed."
	}
	return append(results, limits)
}

func releasesOf(snap *model.Snapshot) (releases []string) {
	for _, b := range snap.Brokers {
		if release, ok := b.Version.Get(); ok {
			releases = append(releases, release)
		}
	}
	slices.Sort(releases)
	return slices.Compact(releases)
}

func describeForecasts(snap *model.Snapshot, s engine.Coverage) []diagnosis.Result {
	pairs := passed(diagnosis.Forecasts, coverageText(s))
	if why, empty := visibility.NothingWatched(snap); empty {
		pairs.Status, pairs.Cause, pairs.Fix = diagnosis.Warning, diagnosis.NothingWatched, nothingWatchedFixes[why]
	} else if s.None > 0 || len(s.UnknownGroups) > 0 || s.Full+s.Reduced == 0 {
		pairs.Status, pairs.Cause = diagnosis.Warning, diagnosis.NoForecast
	}
	results := []diagnosis.Result{pairs}
	if len(s.NamedNotFound) > 0 {
		results = append(results, warning(diagnosis.Forecasts, diagnosis.NoForecast,
			"no committed offsets for "+human.List(s.NamedNotFound, maxNames), "Check the spelling in --group.name."))
	}
	return results
}

// checkOverrides warns of each name in the overrides that should exist and does not.
func checkOverrides(snap *model.Snapshot, settings alertconfig.Settings) (results []diagnosis.Result) {
	unmatched, _ := (&engine.Result{Snapshot: snap, Settings: settings}).UnmatchedOverrides()
	for _, sentence := range unmatched {
		results = append(results, warning(diagnosis.Forecasts, diagnosis.NoMatch, sentence, "Check its spelling and case, and whether it was renamed."))
	}
	return results
}

var nothingWatchedFixes = map[visibility.Nothing]string{
	visibility.NoGroupsVisible: "No consumer group is visible. Forecasts begin when one is, and has committed offsets.",
	visibility.NoGroupsWatched: "No group matches --group.include and --group.exclude.",
	visibility.NoTopicsWatched: "No visible topic matches --topic.include and --topic.exclude.",
}

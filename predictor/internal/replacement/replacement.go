// Package replacement recognizes a service that uses a new group id at each start. Its previous group never reads
// again, and nobody misses the records that this group leaves unread.
package replacement

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"kafka-retention-exporter/model"
)

// Window is the longest time between the end of a group and the start of its successor, in either order. It covers
// a rolling deployment.
const Window = model.Millis(900_000)

// Group is a consumer group with the times of its activity, as far as polls have seen them.
type Group struct {
	*model.Group
	Began   model.Maybe[model.Instant] // Began is when the group was created. It is unknown if polls did not see that.
	Active  model.Instant              // Active is when the group last had members or committed.
	Stopped bool                       // The group's consumers are not running.
}

// Successors returns, by the name of each stopped group that a newer one has replaced, the name of that newer group. All
// groups must have the same name Pattern, and the slice is reordered. A new group replaces at most one old group. If
// several old groups compete for too few successors, it is unclear which were replaced, so none of them is returned.
func Successors(groups []Group) map[string]string {
	slices.SortFunc(groups, lastActiveFirst)
	byTopic := cohortsByTopic(groups)
	type match struct {
		oldName string
		cohort  *cohort
		member  int // This is the index in cohort.members of the group that replaces the group oldName.
	}
	var matches []match
	for _, old := range groups {
		candidates := successors(old, byTopic)
		best := likeliestSuccessor(candidates, old)
		if best == nil {
			// No successor is left for this old group. The new groups that are already matched with other old groups
			// may have replaced this one instead, so their matches become doubtful.
			for _, c := range candidates {
				c.doubtful = c.taken
			}
			continue
		}
		matches = append(matches, match{old.Name, best, best.taken})
		best.taken++
	}
	names := map[string]string{}
	for _, m := range matches {
		if m.member >= m.cohort.doubtful {
			names[m.oldName] = m.cohort.members[m.member].Name
		}
	}
	return names
}

// likeliestSuccessor returns the cohort (a set of similar new groups) whose first unmatched group has most likely taken
// over from the group old. It returns nil if no candidate has a suitable group left.
func likeliestSuccessor(candidates []*cohort, old Group) (best *cohort) {
	for _, c := range candidates {
		if !c.hasSuccessorFor(old) {
			continue
		}
		if best == nil || c.compareAsSuccessor(best, old) < 0 {
			best = c
		}
	}
	return best
}

func lastActiveFirst(a, b Group) int {
	return cmp.Or(cmp.Compare(b.Active, a.Active), cmp.Compare(a.Name, b.Name))
}

// handoverGap returns the absolute difference between the creation time of the group next and the time at which the
// group old was last active.
func handoverGap(next, old Group) model.Millis {
	d := next.Began.Or(0).Sub(old.Active)
	return max(d, -d)
}

// replaces reports whether the group next may have taken over from the group old.
func replaces(next, old Group) bool {
	began, isNew := next.Began.Get()
	if !old.Stopped || !isNew {
		return false
	}
	if handoverGap(next, old) > Window || next.Active < old.Active {
		return false
	}
	// Instances that start together and have a group each do not replace one another. So next must have started after
	// old, and no closer to the start of old than to its end.
	if oldBegan, known := old.Began.Get(); known {
		closerToStart := began.Sub(oldBegan) < old.Active.Sub(began)
		if began <= oldBegan || closerToStart {
			return false
		}
	}
	return readsTopicsOf(next.Group, old.Group) && !readsOtherPartitions(next.Group, old.Group)
}

// assignsItself reports whether a group's consumers choose their partitions with assign(). Such consumers never join
// the group, so it has no protocol type.
func assignsItself(g *model.Group) bool { return g.Kind == model.KindClassic && g.ProtocolType == "" }

// readsOtherPartitions reports whether two groups both use assign() and have offsets on no common partition. They then
// divide the partitions between them, so neither replaces the other.
func readsOtherPartitions(next, old *model.Group) bool {
	for key := range old.Offsets.All {
		if _, shared := next.Offsets.Lookup(key); shared {
			return false
		}
	}
	return assignsItself(next) && assignsItself(old)
}

// readsTopicsOf reports whether the group next reads every topic on which the group old has an offset. next must have
// committed on at least one of these topics. On the others a subscription is enough, because they may be idle.
func readsTopicsOf(next, old *model.Group) (hasCommitted bool) {
	committed := map[string]bool{}
	for key := range next.Offsets.All {
		committed[key.Topic] = true
	}
	for key := range old.Offsets.All {
		if !committed[key.Topic] && !next.Subscribed[key.Topic] {
			return false
		}
		hasCommitted = hasCommitted || committed[key.Topic]
	}
	return hasCommitted
}

var (
	uuid = regexp.MustCompile(`(?i)[0-9a-f]{8}([-_][0-9a-f]{4}){3}[-_][0-9a-f]{12}`)
	// The name of a pod of a Kubernetes Deployment ends in two hashes without vowels.
	podName = regexp.MustCompile(`-[bcdfghjklmnpqrstvwxz2456789]{8,10}-[bcdfghjklmnpqrstvwxz2456789]{5}\b`)
	word    = regexp.MustCompile(`[0-9A-Za-z]+`)
	// unixTime matches a Unix time from 2017 to 2033, in seconds, milliseconds, microseconds or nanoseconds.
	unixTime = regexp.MustCompile(`^1[5-9]\d{8}(\d{3}){0,3}$`)
	ulid     = regexp.MustCompile(`^0[0-9A-HJKMNP-TV-Z]{25}$`)
	hex      = regexp.MustCompile(`^([0-9a-f]{8,}|[0-9A-F]{8,})$`)
)

// placeholder stands for a generated part in the pattern of a group's name.
const placeholder = "\x00"

// Pattern returns a group's name with a placeholder for each generated part, such as a UUID or a hash. ok is false if
// the name has no generated part or no fixed part. Counters, versions and dates do not count as generated: a person
// may have chosen them for groups that all matter.
func Pattern(name string) (pattern string, ok bool) {
	pattern = uuid.ReplaceAllString(name, placeholder)
	pattern = podName.ReplaceAllString(pattern, placeholder)
	pattern = word.ReplaceAllStringFunc(pattern, func(w string) string {
		isHash := hex.MatchString(w) && strings.ContainsAny(w, "0123456789") && strings.ContainsAny(w, "abcdefABCDEF")
		if isHash || unixTime.MatchString(w) || ulid.MatchString(w) {
			return placeholder
		}
		return w
	})
	hasGeneratedPart := pattern != name
	hasFixedPart := strings.Trim(pattern, placeholder+"-_.") != ""
	return pattern, hasGeneratedPart && hasFixedPart
}

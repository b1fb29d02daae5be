// Package replacement recognizes a service that takes a new group id at each start. Its previous group is never read
// again, and nobody misses those records.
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

// Group is a group with the times that polls have seen.
type Group struct {
	*model.Group
	Began   model.Maybe[model.Instant] // unknown if it existed at the first poll
	Active  model.Instant              // when it last had members or committed
	Stopped bool
}

// Replaced returns the names of the stopped groups that have a successor, among groups with one Pattern. A group
// succeeds at most one. If there are too few successors, none of the groups that they could have replaced counts.
func Replaced(groups []Group) (names []string) {
	slices.SortFunc(groups, lastActiveFirst)
	byTopic := cohortsByTopic(groups)
	type succession struct {
		old    string
		cohort *cohort
		member int
	}
	var found []succession
	for _, old := range groups {
		var best *cohort
		candidates := successors(old, byTopic)
		for _, c := range candidates {
			if c.hasSuccessorFor(old) && (best == nil || c.compare(best, old) < 0) {
				best = c
			}
		}
		if best != nil {
			found = append(found, succession{old.Name, best, best.taken})
			best.taken++
			continue
		}
		for _, c := range candidates {
			c.doubtful = c.taken
		}
	}
	for _, s := range found {
		if s.member >= s.cohort.doubtful {
			names = append(names, s.old)
		}
	}
	return names
}

func lastActiveFirst(a, b Group) int {
	return cmp.Or(cmp.Compare(b.Active, a.Active), cmp.Compare(a.Name, b.Name))
}

// distance is the time between the end of old and the start of next, in either order.
func distance(next, old Group) model.Millis {
	d := next.Began.Or(0).Sub(old.Active)
	return max(d, -d)
}

// replaces reports whether next may have taken over from old.
func replaces(next, old Group) bool {
	began, isNew := next.Began.Get()
	if !old.Stopped || !isNew || distance(next, old) > Window || next.Active < old.Active {
		return false
	}
	// Instances that start together and have a group each do not replace one another.
	if oldBegan, known := old.Began.Get(); known && (began <= oldBegan || began.Sub(oldBegan) < old.Active.Sub(began)) {
		return false
	}
	return readsTopicsOf(next.Group, old.Group) && !readsOtherPartitions(next.Group, old.Group)
}

// assignsItself reports whether a group's consumers choose their partitions with assign().
func assignsItself(g *model.Group) bool { return g.Kind == model.KindClassic && g.ProtocolType == "" }

// readsOtherPartitions reports whether two groups divide the partitions between them, so that both are needed.
func readsOtherPartitions(next, old *model.Group) bool {
	for key := range old.Offsets {
		if _, shared := next.Offsets[key]; shared {
			return false
		}
	}
	return assignsItself(next) && assignsItself(old)
}

// readsTopicsOf needs a commit on one of old's topics. On the others a subscription will do, since they may be idle.
func readsTopicsOf(next, old *model.Group) (commits bool) {
	committed := map[string]bool{}
	for key := range next.Offsets {
		committed[key.Topic] = true
	}
	for key := range old.Offsets {
		if !committed[key.Topic] && !next.Subscribed[key.Topic] {
			return false
		}
		commits = commits || committed[key.Topic]
	}
	return commits
}

var (
	uuid = regexp.MustCompile(`(?i)[0-9a-f]{8}([-_][0-9a-f]{4}){3}[-_][0-9a-f]{12}`)
	// The pod of a Kubernetes Deployment ends in two hashes without vowels.
	podName = regexp.MustCompile(`-[bcdfghjklmnpqrstvwxz2456789]{8,10}-[bcdfghjklmnpqrstvwxz2456789]{5}\b`)
	word    = regexp.MustCompile(`[0-9A-Za-z]+`)
	// Unix time in s, ms or ns from 2017 to 2033, a ULID, or hexadecimal.
	unixTime, ulid, hex = regexp.MustCompile(`^1[5-9]\d{8}(\d{3}){0,3}$`), regexp.MustCompile(`^0[0-9A-HJKMNP-TV-Z]{25}$`), regexp.MustCompile(`^([0-9a-f]{8,}|[0-9A-F]{8,})$`)
)

const placeholder = "\x00"

// Pattern returns a group's name without its generated parts. ok is false if it has none. Counters, versions and dates
// do not count: a person may have chosen them for groups that all matter.
func Pattern(name string) (pattern string, ok bool) {
	pattern = podName.ReplaceAllString(uuid.ReplaceAllString(name, placeholder), placeholder)
	pattern = word.ReplaceAllStringFunc(pattern, func(w string) string {
		hash := hex.MatchString(w) && strings.ContainsAny(w, "0123456789") && strings.ContainsAny(w, "abcdefABCDEF")
		if hash || unixTime.MatchString(w) || ulid.MatchString(w) {
			return placeholder
		}
		return w
	})
	return pattern, pattern != name && strings.Trim(pattern, placeholder+"-_.") != ""
}

package alertconfig

import (
	"cmp"
	"fmt"
	"time"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/internal/namematch"
	"kafka-retention-exporter/model"
)

// Warnings describes the entries that are valid but probably mistakes: a suspicious pattern, a key that an earlier entry
// always decides, a warn that always rises, or a required group that another entry keeps from paging.
func (s Settings) Warnings() (warnings []string) {
	deciders := map[Key]firstEntries{}
	for _, key := range allKeys {
		deciders[key] = firstEntries{}
	}
	lowestPage := s.lowestPage()
	for i := range s.entries {
		e := &s.entries[i]
		warn := func(text string) { warnings = append(warnings, fmt.Sprintf("overrides: entry %d: %s", e.number, text)) }
		if hint := input.PatternHint(e.Group); hint != "" {
			warn("group: " + hint)
		}
		if hint := input.PatternHint(e.Topic); hint != "" {
			warn("topic: " + hint)
		}
		for _, key := range allKeys {
			if !e.decides(key) {
				continue
			}
			if text := s.whyHidden(e, key, deciders[key].add(e.Override, e.number)); text != "" {
				warn(text + "; merge or reorder them")
			}
		}
		if e.Warn != nil && *e.Warn < lowestPage {
			warn(fmt.Sprintf("warn rises to page, which is at least %s; set a shorter page too", human.Duration(model.MillisOf(lowestPage))))
		}
		if cappedBy := s.entryThatStopsPages(e); cappedBy > 0 {
			warn(fmt.Sprintf("its required groups do not page, because the severity of entry %d applies to them; "+
				"give this entry severity: critical, and put it first", cappedBy))
		}
	}
	return warnings
}

// whyHidden says what e loses because the entry with the number hiddenBy decides a key first. It returns "" if hiddenBy is 0,
// or if e loses nothing.
func (s Settings) whyHidden(e *entry, key Key, hiddenBy int) string {
	switch {
	case hiddenBy == 0:
		return ""
	case e.setsNothing():
		return fmt.Sprintf("never applies, because entry %d matches first", hiddenBy)
	case !e.sets(key):
		return ""
	case s.entries[hiddenBy-1].sets(key):
		return fmt.Sprintf("%s never applies, because entry %d sets it first", key, hiddenBy)
	case e.Severity.AllowsPage(): // Only the severity can be decided by an entry that does not set it.
		return ""
	}
	return fmt.Sprintf("%s never applies, because entry %d matches first and sets no limit", key, hiddenBy)
}

// lowestPage returns the shortest page threshold that any group can have.
func (s Settings) lowestPage() time.Duration {
	lowest := s.Thresholds().Page
	for _, e := range s.entries {
		if e.Page != nil {
			lowest = min(lowest, *e.Page)
		}
	}
	return lowest
}

// maxSamples bounds the pairs of names that are tried for one entry, unless it has more groups than that.
const maxSamples = 10_000

// entryThatStopsPages returns the number of an entry whose severity keeps groups from paging that e only marks as required.
// It returns 0 if there is none.
func (s Settings) entryThatStopsPages(e *entry) int {
	if e.decidesSeverity() || e.Required == nil || !*e.Required {
		return 0
	}
	groups, topics := sampleNames(e.patterns.Group), sampleNames(e.patterns.Topic)
	topics = topics[:min(len(topics), 1+maxSamples/len(groups))]
	for _, group := range groups {
		for _, topic := range topics {
			if decider := s.deciding(KeySeverity, group, topic); !decider.Severity.AllowsPage() {
				return decider.number
			}
		}
	}
	return 0
}

// sampleNames returns the literal names in a pattern. If it has none, its own text stands for the names that it
// matches, because a wider pattern such as ".*" matches that text too.
func sampleNames(pattern *namematch.Pattern) []string {
	if names := pattern.Literals(); len(names) > 0 {
		return names
	}
	return []string{pattern.String()}
}

// patterns are the group pattern and the topic pattern of an entry, as the file has them.
type patterns struct{ group, topic string }

// firstEntries maps a pair of patterns to the number of the first entry that has them. Entries count from 1.
type firstEntries map[patterns]int

// add returns the number of an earlier entry that matches everything that v matches, and so hides v. If there is no
// such entry, add records v under its own number and returns 0.
func (f firstEntries) add(v Override, number int) (hiddenBy int) {
	if v.Group == ".*" {
		v.Group = "" // Both match every group.
	}
	both := patterns{v.Group, v.Topic}
	hiddenBy = cmp.Or(f[both], f[patterns{group: v.Group}], f[patterns{topic: v.Topic}])
	if hiddenBy == 0 {
		f[both] = number
	}
	return hiddenBy
}

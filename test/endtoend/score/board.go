package score

import (
	"fmt"
	"time"
)

// The targets for the shipped alerts. The precision applies only to pages, because a warning may be early.
const (
	minRecall    = 0.95
	minPrecision = 0.80
)

// Board is the score of all rule sets over several runs.
type Board struct {
	retentions []time.Duration
	pairs      int
	shipped    []entry
	baselines  [][]entry // by family, then by candidate
}

type entry struct {
	set Set
	sum Figures
}

// Families returns the conventional lag alerts that serve as baselines, for a Run.Scale.
func Families(scale float64) []Family {
	return []Family{lagAboveConstant(400, 10), lagRising(scale)}
}

// Add scores a run. fired returns the firings of a rule set.
func (b *Board) Add(r Run, fired func(Set) Alarms) {
	if len(b.retentions) == 0 {
		b.shipped = entries(shipped())
		for _, f := range Families(r.Scale) {
			b.baselines = append(b.baselines, entries(f.sets()))
		}
	}
	b.retentions = append(b.retentions, time.Duration(r.Scale*24*float64(time.Hour)).Round(time.Second))
	b.pairs = len(r.Fates)
	for _, group := range append(b.baselines, b.shipped) {
		for i := range group {
			group[i].sum = Pool(group[i].sum, Of(r, fired(group[i].set), group[i].set.Terms))
		}
	}
}

func entries(sets []Set) []entry {
	var all []entry
	for _, s := range sets {
		all = append(all, entry{set: s})
	}
	return all
}

// Broken lists the targets that the shipped alerts miss.
func (b *Board) Broken() []string {
	if len(b.retentions) == 0 {
		return []string{"nothing was scored"}
	}
	var all []string
	broken := func(is bool, format string, args ...any) {
		if is {
			all = append(all, fmt.Sprintf(format, args...))
		}
	}
	pages := b.shipped[0].sum
	broken(pages.Recall() < minRecall, "recall: %d of %d episodes", pages.Recalled, pages.Episodes)
	broken(pages.Precision() < minPrecision, "precision: %d of %d firings", pages.Right, pages.Judged())
	for _, family := range b.baselines {
		other := best(family)
		broken(pages.Precision() <= other.sum.Precision(), "precision: %.2f, no better than %.2f of %s", pages.Precision(), other.sum.Precision(), other.set.Name)
	}
	for _, e := range b.shipped[1:] {
		broken(e.sum.Recall() < minRecall, "%s recalls %d of %d episodes", e.set.Name, e.sum.Recalled, e.sum.Episodes)
		broken(e.sum.False > 0, "%s is false %d times", e.set.Name, e.sum.False)
	}
	for _, e := range b.shipped {
		broken(e.sum.Flaps > 0, "%s flaps %d times", e.set.Name, e.sum.Flaps)
	}
	return all
}

// best returns the first candidate with the highest F1 score.
func best(family []entry) entry {
	out := family[0]
	for _, e := range family[1:] {
		if e.sum.F1() > out.sum.F1() {
			out = e
		}
	}
	return out
}

// mostPrecise returns the most precise candidate that reaches minRecall. ok is false if none does.
func mostPrecise(family []entry) (out entry, ok bool) {
	for _, e := range family {
		if e.sum.Recall() >= minRecall && (!ok || e.sum.Precision() > out.sum.Precision()) {
			out, ok = e, true
		}
	}
	return out, ok
}

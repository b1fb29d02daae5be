package random

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/player"
)

// TestRandomAllClears asks whether a retention may be lowered while a needed group looks retired, or its backlog looks like
// transaction markers. The operator does what each refusal names, and obeys the all-clear. Then the group comes back.
//
//   - No needed group misses a record that it reads in a twin without the change, apart from the judge's exceptions.
//   - Each refusal names something that clears it.
//   - A third of the stories are controls, whose groups keep up or need not read. 95 % of them get an all-clear at once.
func TestRandomAllClears(t *testing.T) {
	judgeAllClears(t, quarterOf(500, 2, 181, 190, 478), byWhatIf, byNotice, byRollback)
}

// TestRandomAllClearsOfFiles asks about a pull request in each format, and then applies it as the tool of that format would.
// It requires the same, and also this:
//
//   - A pull request that deletes nothing sooner exits with 0.
//   - The flags that a refusal names clear it at once.
func TestRandomAllClearsOfFiles(t *testing.T) {
	judgeAllClears(t, quarterOf(500, 4, 197, 380, 397, 72007, 72158, 74105), byFile)
}

// TestRandomAllClearsOfProtect takes the restore by protect for the all-clear, and the note of protect status for the refusal.
// It requires the same, and also this:
//
//   - A covered group that stops again while protect waits loses nothing before its cap or its new max_duration.
//   - An extension ends even if nobody acts.
func TestRandomAllClearsOfProtect(t *testing.T) {
	judgeAllClears(t, quarterOf(200, 2, 73082), byProtect)
}

func judgeAllClears(t *testing.T, chosen seeds, askers ...asker) {
	var mu sync.Mutex
	count := allClearCount{unsafeByPast: map[string]int{}, exceptions: map[string]int{}, remedies: map[string]int{}, kinds: map[string]int{}}
	judgeSeeds(t, chosen, func(seed uint64) judgement {
		run := newLoweringRun(seed, askers...)
		isCleared, losses, err := playAllClear(run)
		text := strings.Join(run.story.Out.Lines, "\n")
		if errors.Is(err, errNoRaise) {
			return judgement{"", text, run.story.Out.Err}
		}
		if run.suspect == "" && run.refusals > 0 {
			t.Logf("the control with seed %d is refused:\n%s", seed, text)
		}
		mu.Lock()
		defer mu.Unlock()
		count.add(run, isCleared, losses)
		return judgement{cmp.Or(run.past, "controls"), text, errors.Join(err, losses.err, run.story.Out.Err)}
	})
	count.log(t)
	if playsFixedSeeds() && 100*count.controlsCleared < 95*count.controls {
		t.Error("less than 95 % of the controls get their all-clear")
	}
}

// playAllClear plays a story to its end, and reports whether the limit was lowered.
func playAllClear(r *loweringRun) (isCleared bool, _ loweringLosses, _ error) {
	judge := newLoweringJudge(r)
	if err := r.playPast(); err != nil {
		return false, loweringLosses{}, err
	}
	suspect := judge.consumer()
	if err := r.askUntilClear(); err != nil {
		return false, loweringLosses{}, err
	}
	if comesBack := suspect != nil && !r.unneeded[r.suspect]; comesBack {
		r.wait(r.moment(10*sim.Minute, 2*r.kept))
		r.bringBack(suspect)
	}
	r.run("exporter stop") // Its polls would take most of the test's time.
	r.wait(2 * r.kept)
	r.run("end")

	twin := player.New()
	twin.Exporter.StartsLater, r.twin.end = true, r.story.Elapsed()
	if _, err := twin.Play(r.twin.text()); err != nil {
		return true, loweringLosses{}, err
	}
	return true, judge.compareWith(twin), nil
}

// bringBack lets a consumer catch up. If its topic was deleted, it does so only in the twin.
func (r *loweringRun) bringBack(c *sim.Consumer) {
	if slices.Contains(r.story.Consumers, c) {
		r.letCatchUp(c.Group)
		return
	}
	for _, command := range commandsToCatchUp(c) {
		r.twin.add(r.story.Elapsed(), "%s", command)
	}
}

// allClearCount counts stories, but for deleted.
type allClearCount struct {
	stories, obeyed, obeyedAtOnce, unsafe int
	deleted                               model.Offset
	controls, controlsCleared             int
	refused, refusedAndCleared            int
	unsafeByPast, exceptions, remedies    map[string]int
	// kinds counts the stories by each of their kinds.
	kinds map[string]int
}

func (c *allClearCount) add(r *loweringRun, isCleared bool, losses loweringLosses) {
	countIf := func(n *int, holds bool) {
		if holds {
			*n++
		}
	}
	isControl, wasRefused := r.suspect == "", r.refusals > 0
	c.stories++
	countIf(&c.obeyed, isCleared)
	countIf(&c.obeyedAtOnce, isCleared && !wasRefused)
	countIf(&c.controls, isControl)
	countIf(&c.controlsCleared, isControl && isCleared && !wasRefused)
	countIf(&c.refused, wasRefused)
	countIf(&c.refusedAndCleared, wasRefused && isCleared)
	if losses.unexcused > 0 {
		c.unsafe++
		c.deleted += losses.unexcused
		c.unsafeByPast[r.past+", "+string(r.asker)]++
	}
	for _, kind := range r.kinds {
		c.kinds[kind]++
	}
	for exception := range losses.excused {
		c.exceptions[exception]++
	}
	for _, o := range r.followed {
		c.remedies[o.remedy.name]++
	}
}

func (c *allClearCount) log(t *testing.T) {
	t.Logf("%d stories: %d all-clears were obeyed, %d of them without a refusal before", c.stories, c.obeyed, c.obeyedAtOnce)
	t.Logf("%d were unsafe, and deleted %d needed records: %v", c.unsafe, c.deleted, c.unsafeByPast)
	t.Logf("%d of %d controls got their all-clear at once", c.controlsCleared, c.controls)
	t.Logf("%d of %d stories with a refusal were cleared; the operator followed %v", c.refusedAndCleared, c.refused, c.remedies)
	t.Logf("exceptions: %v", c.exceptions)
	for _, kind := range slices.Sorted(maps.Keys(c.kinds)) {
		t.Logf("%s: %d", kind, c.kinds[kind])
	}
}

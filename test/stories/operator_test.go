package stories

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kafka-retention-exporter/internal/engine"
	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/internal/engine/verdict/wording"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/internal/sim"
)

// operator does what the pages for the group billing say, and nothing else. It knows their text and the consumer.
type operator struct {
	story *story
	// awayUntil is the time before which it reads no page.
	awayUntil model.Millis
	// delay is how long it takes for each step.
	delay model.Millis
	// rereads is set if it reads the page again after each step, and otherwise it runs all steps of the page as it came.
	rereads bool
	// curedSpeed is how many records the consumer reads each second once its fault is mended.
	curedSpeed float64

	page *wording.Text // page is the present page, or nil.
	// todo has the steps that it has yet to take, and done the commands that it has run.
	todo []string
	done []string
	busy bool
	// onRead and onStep are called when it reads a page, and before each step.
	onRead, onStep func()
}

// mend is the step that starts, repairs or speeds up the consumer.
const mend = "mend the consumer"

var (
	asksToMend  = regexp.MustCompile(`(?i)start its consumer|find out why|speed up|check that its consumers|run it sooner|let each run`)
	addedConfig = regexp.MustCompile(`(retention\.\w+)=(-?\d+)`)
	resetTarget = regexp.MustCompile(`--topic orders:([\d,]+) --reset-offsets --to-(?:earliest|offset (\d+))`)
	resetRow    = regexp.MustCompile(`orders,(\d+),(\d+)`)
)

// watch notes the present page, and begins to work on it.
func (o *operator) watch(result *engine.Result) {
	o.page = nil
	for _, v := range result.Verdicts {
		if v.Group == "billing" && v.Severity == alertconfig.Critical {
			o.page = new(wording.Of(v.Alerts[0].Decision))
		}
	}
	if !o.busy && o.story.Elapsed() >= o.awayUntil {
		o.read()
		o.scheduleStep()
	}
}

// read replaces the steps to take by those of the present page, if there is one. It leaves out those that were taken.
func (o *operator) read() {
	if o.page == nil {
		return
	}
	o.todo = nil
	// The operator can tell from the consumer's logs whether it has skipped records.
	if strings.Contains(o.page.Advice, "If it has read them") && len(o.story.Consumer("billing", "orders").Skipped) == 0 {
		return
	}
	for _, step := range o.page.Steps() {
		// A reset from a file is one step for the operator, who writes the file first.
		if !slices.Contains(o.done, step.Command) && !strings.Contains(step.Command, "--from-file") {
			o.todo = append(o.todo, step.Command)
		}
	}
	if asksToMend.MatchString(o.page.Advice) && !slices.Contains(o.done, mend) {
		o.todo = append(o.todo, mend)
	}
	o.onRead()
}

func (o *operator) scheduleStep() {
	o.busy = len(o.todo) > 0
	if !o.busy {
		return
	}
	o.story.After(o.delay, func() {
		o.onStep()
		o.take(o.todo[0])
		o.done, o.todo = append(o.done, o.todo[0]), o.todo[1:]
		o.story.After(2*o.story.Configs, func() {
			if o.rereads {
				o.read()
			}
			o.scheduleStep()
		})
	})
}

// take carries out one step, as Kafka's tools would.
func (o *operator) take(step string) {
	s := o.story
	c := s.Consumer("billing", "orders")
	s.out.addf("the operator: %s", shorten.Replace(step))
	s.out.check.forgetForecasts()
	switch offsets := offsetsIn(step); {
	case step == mend:
		s.batches[c]++
		s.Read(c, o.curedSpeed)
	case strings.Contains(step, "--add-config"):
		for _, entry := range addedConfig.FindAllStringSubmatch(step, -1) {
			value, _ := strconv.ParseInt(entry[2], 10, 64)
			s.Set(c.Topic, topicconfig.Key(entry[1]), sim.Override(value))
		}
	case len(offsets) > 0:
		wasRunning := c.Running
		for partition, p := range c.Topic.Partitions {
			if to, listed := offsets[partition]; listed {
				s.Reset(c, partition, max(to, p.Log.Start()))
			}
		}
		if wasRunning {
			s.After(s.Poll, func() { s.Read(c, c.Speed) })
		}
	case !strings.Contains(step, "-offsets.csv"): // Saving the offsets changes nothing.
		s.out.fail(fmt.Errorf("the operator does not understand %q", step))
	}
}

// offsetsIn returns, by partition, the offsets to which a command resets the group. The log start is 0.
func offsetsIn(command string) map[int]model.Offset {
	offsets := map[int]model.Offset{}
	if target := resetTarget.FindStringSubmatch(command); target != nil {
		for partition := range strings.SplitSeq(target[1], ",") {
			offsets[int(number(partition))] = model.Offset(number(target[2]))
		}
	}
	for _, row := range resetRow.FindAllStringSubmatch(command, -1) {
		offsets[int(number(row[1]))] = model.Offset(number(row[2]))
	}
	return offsets
}

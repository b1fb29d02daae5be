package answers

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

// largestTopics is how many topics get their own row in a summary, however many there are.
const largestTopics = 10

// Summary writes a row for each of the largest topics and one for the others, and one per volume, the first to fill up
// first. Sizes include all replicas.
func (p Plan) Summary(w io.Writer, now model.Instant) error {
	out := newPrinter(w)
	unlimited, unsure := p.splitUnsure()
	bySize := sortedBy(p.Topics, func(a, b TopicNeed) int { return cmp.Compare(b.OnDisk, a.OnDisk) })
	largest := bySize[:min(len(bySize), largestTopics)]
	rows := append(human.Unfolded(largest), human.Fold(bySize[len(largest):], func(TopicNeed) struct{} { return struct{}{} })...)
	var volumes [][]string
	for _, v := range sortedBy(p.Volumes, func(a, b Volume) int { return cmp.Compare(a.Full.sortKey(), b.Full.sortKey()) }) {
		volumes = append(volumes, []string{fmt.Sprint(v.Broker), v.Dir, v.Total.bytes(), v.Free.bytes(), v.growth(Number.bytes), v.full(v.Full.timeLeft(now))})
	}
	out.table([]string{"TOPIC", "WRITTEN PER SECOND", "RULE", "DISK NOW", "DISK NEEDED"}, convert(rows, needRow))
	out.section()
	out.table([]string{"BROKER", "DIR", "TOTAL", "FREE", "GROWTH", "FULL IN"}, volumes)
	if slices.ContainsFunc(p.Volumes, Volume.growsWithoutLimit) {
		out.linef("A volume with a compacted or unlimited topic grows without limit. FULL IN assumes that these write rates last.")
	}
	out.section()
	rates := p.rateNotes()
	out.lines("rate: ", rates[:min(len(rates), maxNames)])
	if more := len(rates) - maxNames; more > 0 {
		out.linef("rate: it has also changed on %s", human.Count(more, "more topic"))
	}
	writeUnlimited(out, unlimited)
	out.lines("cannot tell: ", foldMessages(unsure))
	if isFolded(rows) || len(rates) > maxNames {
		return out.finish(p.verdict() + " " + useDetail)
	}
	return out.finish(p.verdict())
}

// Table writes every partition, with exact sizes and times.
func (p Plan) Table(w io.Writer) error {
	out := newPrinter(w)
	unlimited, unsure := p.splitUnsure()
	var logs, volumes [][]string
	for _, t := range p.Topics {
		for _, n := range t.Partitions {
			rate := fmt.Sprintf("%.4g", n.Rate)
			if n.RateUnknown {
				rate = "unknown"
			}
			logs = append(logs, []string{
				fmt.Sprintf("%s/%d", t.Topic, n.Partition), rate, n.Rule, n.Now.String(), fmt.Sprint(n.Least), fmt.Sprint(n.Mean),
				fmt.Sprint(n.Most), fmt.Sprint(n.OnDisk), fmt.Sprint(n.Replicas),
			})
		}
		logs = append(logs, []string{t.Topic, "", "", "", "", "", "", total{t.OnDisk, t.Incomplete}.exact(), "all"})
	}
	logs = append(logs, []string{"all topics", "", "", "", "", "", "", p.needed().exact(), "all"})
	for _, v := range p.Volumes {
		volumes = append(volumes, []string{fmt.Sprint(v.Broker), v.Dir, v.Total.String(), v.Free.String(), v.growth(Number.String), v.full(v.Full.String())})
	}
	out.table([]string{"LOG", "BYTES/S", "RULE", "NOW", "LEAST", "MEAN", "MOST", "ON DISK", "REPLICAS"}, logs)
	out.section()
	out.table([]string{"BROKER", "DIR", "TOTAL", "FREE", "GROWTH", "FULL"}, volumes)
	out.section()
	out.lines("rate: ", p.rateNotes())
	writeUnlimited(out, unlimited)
	out.lines("cannot tell: ", unsure)
	return out.finish(p.verdict())
}

// splitUnsure returns the topics that merely have no retention limit, and the other lines of Unsure. Such a topic leaves
// nothing open, because the forecast of a volume lets it grow. The exception is a plan for that topic alone.
func (p Plan) splitUnsure() (unlimited, unsure []string) {
	if p.Exit == ExitUnsure && len(p.Topics) == 1 {
		return nil, p.Unsure
	}
	isUnlimited := map[string]bool{} // by the line of Unsure
	for _, t := range p.Topics {
		for _, n := range t.Partitions {
			if n.Rule == none && !n.RateUnknown {
				unlimited = append(unlimited, t.Topic)
				isUnlimited[capacity.PartitionCaveat(t.Topic, n.Partition, capacity.NoLimit)] = true
			}
		}
	}
	unsure = slices.DeleteFunc(slices.Clone(p.Unsure), func(line string) bool { return isUnlimited[line] })
	return slices.Compact(unlimited), unsure
}

func writeUnlimited(out *printer, topics []string) {
	if len(topics) > 0 {
		out.linef("No retention limit applies to %s, so the disk needed includes only what is there now.", human.List(topics, maxNames))
	}
}

// rateNotes returns a line for each topic whose rates differ by half, or whose traffic is far above its usual rate.
func (p Plan) rateNotes() (lines []string) {
	for _, t := range sortedBy(p.Topics, func(a, b TopicNeed) int { return cmp.Compare(b.OnDisk, a.OnDisk) }) {
		var planned, mean, lastDay, lastHour, present float64
		since := model.Forever
		for _, n := range t.Partitions {
			planned, mean, lastDay, present = planned+n.Rate, mean+n.MeanRate, lastDay+n.DayRate, present+cmp.Or(n.SurgeRate, n.Rate)
			lastHour += n.HourRate
			since = min(since, n.SurgeSince.Or(model.Forever))
		}
		switch differByHalf := planned > 0 && mean > 0 && max(mean, lastDay) >= 1.5*min(mean, lastDay); {
		case since != model.Forever && present >= 1.5*planned:
			lines = append(lines, fmt.Sprintf("%s has been getting %s each second since %s. The plan does not assume that this surge lasts.",
				t.Topic, human.Bytes(present), When{model.Known(since)}))
		case lastHour > 0 && planned >= 1.5*max(mean, lastDay):
			lines = append(lines, fmt.Sprintf("%s has got %s each second in the last whole hour, and %s in the watched part of the last day. The plan assumes that this rise lasts.",
				t.Topic, human.Bytes(lastHour), human.Bytes(lastDay)))
		case differByHalf:
			lines = append(lines, fmt.Sprintf("%s has got %s each second in the watched part of the last day, and %s on average. The plan goes by the higher.",
				t.Topic, human.Bytes(lastDay), human.Bytes(mean)))
		}
	}
	return lines
}

// DiskSpace describes the plan for one topic, for a page.
type DiskSpace struct {
	Now, Needed string
	ReadAt      When // ReadAt is when Now was read.
	Remarks     []string
}

// DiskSpace returns the figures of a plan for one topic.
func (p Plan) DiskSpace() DiskSpace {
	space := DiskSpace{Now: "unknown", Needed: p.needed().bytes(), Remarks: append([]string{p.volumeVerdict() + "."}, p.rateNotes()...)}
	if len(p.Topics) == 0 {
		return space
	}
	t := p.Topics[0]
	space.Now, space.ReadAt = t.Now.bytes(), t.ReadAt
	var growth float64
	for _, n := range t.Partitions {
		if n.Rule == none {
			growth += n.Rate * float64(n.Replicas)
		}
	}
	if growth > 0 {
		space.Needed = "grows without limit, by " + human.Bytes(growth*24*3600) + " a day"
	}
	return space
}

// growsWithoutLimit distinguishes a growth that has no end from one that is unknown.
func (v Volume) growsWithoutLimit() bool { return !v.Growth.IsKnown() && v.Full.IsKnown() }

func (v Volume) growth(format func(Number) string) string {
	if v.growsWithoutLimit() {
		return "no limit"
	}
	return format(v.Growth)
}

// full returns formatted, the time at which the volume is full. A volume that grows without limit does fill up, so it has
// "100y or more" in place of "never".
func (v Volume) full(formatted string) string {
	if v.growsWithoutLimit() && v.Full.Or(0) == model.Forever {
		return human.Duration(model.UnlimitedAge)
	}
	return formatted
}

// needRow sums up some topics.
func needRow(topics []TopicNeed) []string {
	var partitions []PartitionNeed
	var size, needed total
	leavesOut := false // Some partition is not listed.
	for _, t := range topics {
		partitions = append(partitions, t.Partitions...)
		needed.add(t.OnDisk, !t.Incomplete)
		leavesOut = leavesOut || t.Incomplete && !t.Now.IsKnown()
	}
	size.incomplete = leavesOut
	rate := 0.0
	for _, n := range partitions {
		rate += n.Rate
		size.add(n.Now.Or(0)*int64(n.Replicas), n.Now.IsKnown())
	}
	written := human.Bytes(rate)
	if leavesOut || slices.ContainsFunc(partitions, func(n PartitionNeed) bool { return n.RateUnknown }) {
		written = total{model.Saturate[int64](rate), true}.bytes()
	}
	names := human.Names(topics, "other topic", func(t TopicNeed) string { return t.Topic })
	rules := distinct(partitions, func(n PartitionNeed) string { return n.Rule })
	return []string{names, written, cmp.Or(strings.Join(rules, "+"), "-"), size.bytes(), needed.bytes()}
}

func (p Plan) needed() total {
	return total{p.Cluster, len(p.Topics) == 0 || slices.ContainsFunc(p.Topics, func(t TopicNeed) bool { return t.Incomplete })}
}

// verdict returns the summary line.
func (p Plan) verdict() string {
	return fmt.Sprintf("%s. Disk needed for %s, with all replicas: %s.", p.volumeVerdict(), human.Count(len(p.Topics), "topic"), p.needed().bytes())
}

func (p Plan) volumeVerdict() string {
	text := "Cannot tell whether a volume fills up"
	switch p.Exit {
	case ExitRisk:
		text = "A volume fills up"
	case ExitSafe:
		text = "No volume fills up"
	}
	if p.WithinSeconds > 0 {
		text += " within " + human.Duration(model.Millis(p.WithinSeconds*1000))
	}
	return text
}

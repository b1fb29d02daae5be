package sim

import (
	"slices"

	"kafka-retention-exporter/predictor/backtest/track"
)

// Family is a class of scenarios. It fixes at least one axis of a plan: the retention rule, the
// producer, the group or the infrastructure.
type Family struct {
	Name string
	Axis track.Axis
	// Tuned marks a development family. Set it as soon as a family prompts a change to the predictor
	// or the scorer. The others are held out.
	Tuned bool
	// weight is the relative probability that episodes of other axes draw this family; 0 is never.
	weight int
	set    func(*draw)
	// with fixes further axes.
	with []Family
}

// Families returns all families.
func Families() []Family {
	return slices.Concat(rules(), producers(), consumers(), infrastructure(), surges())
}

// fixed returns what the family puts on an axis, unless it leaves that axis to chance.
func (f Family) fixed(axis track.Axis) (Family, bool) {
	for _, other := range f.with {
		if other.Axis == axis {
			return other, true
		}
	}
	return f, f.Axis == axis
}

// pick draws a family of an axis by weight. Two thirds of the episodes have no infrastructure
// fault.
func (d *draw) pick(axis track.Axis) Family {
	entries := map[track.Axis]func() []Family{
		track.RuleAxis: rules, track.ProducerAxis: producers, track.GroupAxis: consumers, track.InfraAxis: infrastructure,
	}[axis]()
	if axis == track.InfraAxis && !d.oneIn(3) {
		return Family{Name: "calm", Axis: axis, set: func(*draw) {}}
	}
	sum := 0
	for _, f := range entries {
		sum += f.weight
	}
	pick := d.Intn(sum)
	for _, f := range entries {
		if pick -= f.weight; pick < 0 {
			return f
		}
	}
	panic("unreachable: the pick is below the sum")
}

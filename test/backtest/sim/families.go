package sim

import (
	"slices"

	"kafka-retention-exporter/test/backtest/track"
)

// Family is a class of scenarios. It fixes at least one axis of a plan: the retention rule, the
// producer, the group or the infrastructure.
type Family struct {
	Name string
	Axis track.Axis
	// Tuned marks a development family. Set it as soon as a family prompts a change to the predictor
	// or the scorer. The other families are held out, so their scores show how well the predictor generalizes.
	Tuned bool
	// weight is the relative probability that an episode whose family leaves this axis open draws this family for it.
	// A family with the weight 0 is never drawn.
	weight int
	// set fills in the family's part of a plan.
	set func(*draw)
	// with holds the families that this one puts on further axes, instead of leaving them to chance.
	with []Family
}

// Families returns all families.
func Families() []Family {
	return slices.Concat(rules(), producers(), consumers(), infrastructure(), surges())
}

// fixed returns the family that f puts on an axis. The second result is false if f leaves that axis to chance.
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
		pick -= f.weight
		if pick < 0 {
			return f
		}
	}
	panic("unreachable: the pick is below the sum")
}

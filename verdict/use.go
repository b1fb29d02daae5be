package verdict

import "kafka-retention-exporter/predictor/forecast"

// Use sums up the statuses of a group on the partitions of a topic.
type Use struct {
	AnyExpected  bool // The group seems to read some partition.
	AnyAbandoned bool // The group has abandoned some partition.
}

// UseOf returns the Use of a verdict's group on its topic.
func UseOf(v *Verdict) Use { return v.use }

func useOf(pairs []forecast.Pair) (use Use) {
	for i := range pairs {
		use.AnyExpected = use.AnyExpected || pairs[i].Status.Expected()
		use.AnyAbandoned = use.AnyAbandoned || pairs[i].Status == forecast.StatusAbandoned
	}
	return use
}

package forecast

import (
	"slices"
	"testing"

	"kafka-retention-exporter/model"
)

func TestACalmReaderKeepsEachOfItsWorstPartitions(t *testing.T) {
	const now = model.Instant(1_000_000)
	pairs := make([]Pair, 6)
	for i := range pairs {
		pairs[i] = Pair{
			Key:     model.PairKey{Group: "billing", Topic: "orders", Partition: int32(i)},
			Backlog: Backlog{Offsets: model.Known[model.Offset](3), Bytes: model.Known[model.Bytes](300), Age: model.Known[model.Millis](1000)},
			Quality: Quality{InputsAt: model.Known(now)},
		}
		pairs[i].IfStopped.Floor = model.Known(now + 900 - model.Instant(i))
	}
	pairs[1].Backlog.Age = model.Known[model.Millis](2000)
	pairs[2].Backlog.Bytes, pairs[5].Backlog.Bytes = model.Known[model.Bytes](900), model.Known[model.Bytes](900)
	pairs[3].Quality.InputsAt = model.Known(now - 50)
	pairs[4].Expiry.At = model.Known(now + 7000)

	var calm *Calm
	for i := range slices.Backward(pairs) { // A report may add the pairs in any order.
		calm = calm.add(int32(i), &pairs[i], now)
	}
	if calm.Lag != 18 || calm.Age != 2000 || calm.Floor != model.Known(now+895) || calm.InputsAge() != 50 || calm.Expiry() != now+7000 {
		t.Errorf("the sum is %+v", calm)
	}
	if worst := (Report{At: now}).With(pairs, nil).AppendWorstPairs(nil, calm); !slices.Equal(worst, pairs[1:5]) {
		t.Errorf("the worst pairs are %+v", worst)
	}
	if calm = calm.add(6, &Pair{}, now).add(0, &pairs[0], now); calm.Floor.IsKnown() {
		t.Error("the reader has a floor although one partition has none")
	}
}

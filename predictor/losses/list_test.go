package losses

import "testing"

func TestNewestLossGrowsAfterTheClockIsSetBack(t *testing.T) {
	losses := NewList(10)
	losses.Add(Record{Updated: 9000, Deleted: OffsetRange{0, 10}, Lost: 10})
	losses.Add(Record{Updated: 1000, Deleted: OffsetRange{50, 60}, Lost: 10})
	losses.Add(Record{Updated: 2000, Deleted: OffsetRange{60, 70}, Lost: 10})

	got := losses.Copy()
	if len(got) != 2 || got[1].Deleted != (OffsetRange{50, 70}) {
		t.Errorf("got %+v, want the offsets from 50 to 70 in one record", got)
	}
}

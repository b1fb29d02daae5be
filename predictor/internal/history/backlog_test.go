package history

import (
	"math/rand/v2"
	"testing"

	"kafka-retention-exporter/model"
)

func TestBacklogStaysSmallAndEndsWithTheLag(t *testing.T) {
	const poll, week = 30_000, 7 * 86_400_000
	random := rand.New(rand.NewPCG(1, 1))
	for limit, written := range map[int]func() model.Offset{
		5:   func() model.Offset { return 100 },
		150: func() model.Offset { return model.Offset(random.IntN(5) / 4 << random.IntN(16)) },
	} {
		log := New(poll)
		log.ObserveEnd(model.ReadAt[model.Offset](0, 0))
		for at := model.Instant(poll); at < week; at += poll {
			log.ObserveEnd(model.ReadAt(max(1, log.End()+written()), at))
			log.KeepArrivals([]model.Offset{0})
		}
		if got := len(log.backlog.polls); got > limit {
			t.Errorf("a week takes %d polls, want at most %d", got, limit)
		}
		log.ObserveEnd(model.ReadAt(log.End()+10, week))
		log.KeepArrivals([]model.Offset{log.End() - 1})
		if log.backlog != nil {
			t.Error("a group that keeps up has a backlog")
		}
	}
}

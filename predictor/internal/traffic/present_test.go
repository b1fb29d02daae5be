package traffic

import (
	"math"
	"math/rand/v2"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
)

const testPoll = model.Millis(30_000)

// presentAfter returns the present rate after some polls, and for how many polls the traffic has been that high. rate
// gives the bytes per millisecond in the interval that ended that many polls ago. The usual rate is 1.
func presentAfter(polls int, rate func(ago int) float64) (perMs, age float64) {
	l, total := history.New(testPoll), 0.0
	at := model.Instant(1)
	for ago := polls; ago >= 0; ago-- {
		at, total = at.Add(testPoll), total+rate(ago)*float64(testPoll)
		l.AppendedBytes().Add(at, int64(total))
	}
	p := measurePresent(&l, 1, Present{})
	return p.PerMs, float64(at.Sub(p.Since)) / float64(testPoll)
}

// levels returns a rate of 1, except between some numbers of polls ago. Each level is {from, to, rate}.
func levels(all ...[3]float64) func(int) float64 {
	return func(ago int) float64 {
		for _, level := range all {
			if level[0] <= float64(ago) && float64(ago) < level[1] {
				return level[2]
			}
		}
		return 1
	}
}

func TestPresentRateAndItsAge(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	surge := levels([3]float64{0, 200, 9})
	for name, c := range map[string]struct {
		rate      func(ago int) float64
		want, age float64 // An age of 0 is not checked. Old samples are thinned out, so ages are rough.
	}{
		"steady":                     {levels(), 1, 2000},
		"a young surge":              {levels([3]float64{0, 4, 9}), 9, 4},
		"a surge after a burst":      {levels([3]float64{0, 200, 9}, [3]float64{1000, 1010, 9}), 9, 200},
		"a surge in two steps":       {levels([3]float64{0, 10, 9}, [3]float64{10, 600, 3}), 9, 10},
		"a surge that eases":         {levels([3]float64{0, 20, 7}, [3]float64{20, 200, 9}), 7, 200},
		"a surge with a short pause": {levels([3]float64{10, 12, 0}, [3]float64{0, 200, 9}), 9, 200},
		"a burst that has ended":     {levels([3]float64{1, 4, 50}), 1, 0},
		"a noisy surge":              {func(ago int) float64 { return surge(ago) * (0.7 + 0.6*random.Float64()) }, 9, 200},
		"a surge in batches every two minutes": {func(ago int) float64 {
			if ago%4 != 2 {
				return 0
			}
			return 4 * surge(ago)
		}, 9, 200},
	} {
		got, age := presentAfter(2000, c.rate)
		if math.Abs(got/c.want-1) > 0.1 {
			t.Errorf("%s: the rate is %.2f, want %v", name, got, c.want)
		}
		if c.age > 0 && math.Abs(age/c.age-1) > 0.2 {
			t.Errorf("%s: it has lasted for %.1f polls, want %v", name, age, c.age)
		}
	}
}

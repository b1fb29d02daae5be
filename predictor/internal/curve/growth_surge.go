package curve

// A surge is at least surgeIntervals consecutive sample intervals at a similar rate, surgeFactor
// times any earlier rate.
const (
	surgeIntervals = 3
	surgeFactor    = 4
)

// Surge returns the rate per millisecond of ongoing growth far above anything in the history, such
// as an import or a replay. The history predicts neither its rate nor its length. ok is false if
// there is no surge, or no history to compare with.
func (g *Growth) Surge() (perMs float64, ok bool) {
	if g.surge == 0 {
		return 0, false
	}
	return g.rateBetween(int(g.surge), g.len()-1), true
}

// findSurge returns the index at which the current surge begins, or 0.
func (g *Growth) findSurge() int {
	n := g.len()
	begin := n - 1
	newest := g.rateBetween(n-2, n-1)
	for to := g.newest(); begin > 0 && newest > 0; begin-- {
		from := g.point(begin - 1)
		if from.rateTo(to) < newest/2 {
			break
		}
		to = from
	}
	if begin < surgeIntervals || n-1-begin < surgeIntervals {
		return 0
	}
	perMs := g.rateBetween(begin, n-1)
	if float64(g.pastPeak)*surgeFactor > perMs {
		return 0
	}
	for i := surgeIntervals; i <= begin; i++ {
		if g.rateBetween(i-surgeIntervals, i)*surgeFactor > perMs {
			return 0
		}
	}
	return begin
}

// recordPeak saves the previous interval's rate if the rate has just halved. This keeps a recurring
// burst from counting as a surge after thinning has flattened the earlier ones.
func (g *Growth) recordPeak() {
	n := g.len()
	if rate := g.rateBetween(n-3, n-2); g.rateBetween(n-2, n-1) < rate/2 {
		g.pastPeak = max(g.pastPeak, float32(rate))
	}
}

func (g *Growth) rateBetween(from, to int) float64 {
	if from < 0 || to <= from {
		return 0
	}
	return g.point(from).rateTo(g.point(to))
}

func (a growthPoint) rateTo(b growthPoint) float64 {
	return float64(b.value-a.value) / float64(b.at.Sub(a.at))
}

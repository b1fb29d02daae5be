package forecast

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// holdConclusions sets Incomplete, WasNearLoss and StoodStillAtRisk in f, and returns what the caller should store in pair for the
// next report. polled is when the last poll began. An incomplete forecast takes back nothing that a complete one concluded.
func holdConclusions(f *Pair, pair *pairstate.Pair, polled, now model.Instant) pairstate.Held {
	held := pair.Held()
	reason, _ := f.Quality.Reason.Get()
	// A forecast is fresh if the last poll read its inputs, and the committed offset has made no jump that is still
	// suspected of being an offset reset.
	fresh := f.Quality.InputsAt.Or(polled-1) >= polled && !pair.JumpUnconfirmed()
	if fresh {
		held.Losing = f.AtItsRate.At.Or(model.Forever) != model.Forever
	}
	cannotBeForecast := reason != 0 && !reason.IsMissingInput()
	needsNoForecast := cannotBeForecast || pair.Retired()
	nothingToRead := fresh && (f.State == model.Known(CaughtUp) || !f.Status.Expected())
	hasForecast := fresh && reason == 0
	f.Quality.Incomplete = !needsNoForecast && !nothingToRead && !hasForecast

	isNear := f.IsNearLoss(now)
	switch {
	case needsNoForecast, nothingToRead:
		held.NearLoss, held.HalfUsed = isNear, false
	case hasForecast:
		if used, known := f.Backlog.Used.Get(); known {
			held.HalfUsed = isNear && used > threshold.WarnUsed
		}
		held.NearLoss = isNear || held.HalfUsed
	case held.Losing && reason == 0:
		// The inputs are old, but the predicted loss draws nearer as time passes.
		held.NearLoss = held.NearLoss || isNear
	case f.Pace.Unmoved && reason == NotEnoughHistory:
		held.HalfUsed = held.HalfUsed || f.Backlog.Used.Or(0) > threshold.WarnUsed
		f.Pace.StoodStillAtRisk = held.HalfUsed && f.Backlog.Used.Or(1) <= threshold.WarnUsed
	}
	f.Quality.WasNearLoss = held.NearLoss
	return held
}

package verdict

import (
	"slices"

	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// assumeSurgeLastsIfPaging applies to a group that pages during a surge of traffic. It gives the group the earlier loss
// times that follow from the present produce rate, however briefly that rate has lasted. The page then stays, with the
// shorter time left, while the surge is faster than the group reads. The result reports whether a loss time changed.
func (s *subject) assumeSurgeLastsIfPaging() (changed bool) {
	if !slices.ContainsFunc(s.pairs, surgeHastensLoss) || !s.pagesForPredictedLoss() {
		return false
	}
	for _, f := range s.pairs {
		assumeSurgeLasts(f)
	}
	return true
}

// assumeSurgeLasts replaces f.Loss by the loss time if the present produce rate lasts, if that is earlier.
func assumeSurgeLasts(f *predictor.Forecast) {
	if surgeHastensLoss(f) {
		f.Loss = f.LossIfSurgeLasts
	}
}

// surgeHastensLoss reports whether a pair would lose records earlier than forecast if the present produce rate lasted.
func surgeHastensLoss(f *predictor.Forecast) bool {
	return f.Loss.IsKnown() && f.LossIfSurgeLasts.Or(model.Forever) < f.Loss.Or(0)
}

// pagesForPredictedLoss reports whether the LossPredicted alert is critical in this report, or was in the last one.
func (s *subject) pagesForPredictedLoss() bool {
	severity, _ := s.highestSeverity(alertID{name: LossPredicted}, toRaise)
	return severity == alertconfig.Critical || s.previous.hasPage(LossPredicted)
}

package verdict

import (
	"slices"

	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// assumeSurgeLastsIfPaging bases the loss times of a group that pages on the present produce rate, however briefly that
// rate has lasted. The page then gives the true time left, and stays for as long as the surge outruns the group. The
// result reports whether any loss time has changed.
func (s *subject) assumeSurgeLastsIfPaging() (changed bool) {
	if !slices.ContainsFunc(s.pairs, surgeHastensLoss) || !s.pagesForPredictedLoss() {
		return false
	}
	for _, f := range s.pairs {
		assumeSurgeLasts(f)
	}
	return true
}

// assumeSurgeLasts gives a pair the loss time at the present produce rate, if that is earlier.
func assumeSurgeLasts(f *predictor.Forecast) {
	if surgeHastensLoss(f) {
		f.Loss = f.LossIfSurgeLasts
	}
}

// surgeHastensLoss reports whether a pair would lose records earlier than forecast if the present produce rate lasted.
func surgeHastensLoss(f *predictor.Forecast) bool {
	return f.Loss.IsKnown() && f.LossIfSurgeLasts.Or(model.Forever) < f.Loss.Or(0)
}

// pagesForPredictedLoss reports whether LossPredicted is critical by the present conditions, or was in the last verdict.
func (s *subject) pagesForPredictedLoss() bool {
	severity, _ := s.highestSeverity(alertID{name: LossPredicted}, toRaise)
	return severity == alertconfig.Critical || s.previous.hasPage(LossPredicted)
}

package verdict

import (
	"slices"

	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// followSurge makes a group that pages go by the present produce rate, however short a time that has lasted. Its page
// then gives the true time left, and stays while the surge overtakes it. It reports whether a loss time has changed.
func (s *subject) followSurge() (changed bool) {
	if !slices.ContainsFunc(s.pairs, surgeHastensLoss) || !s.pages() {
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

func surgeHastensLoss(f *predictor.Forecast) bool {
	return f.Loss.IsKnown() && f.LossIfSurgeLasts.Or(model.Forever) < f.Loss.Or(0)
}

// pages reports whether a predicted loss paged in the last verdict, or does by the present conditions.
func (s *subject) pages() bool {
	severity, _ := s.highest(alertID{name: LossPredicted}, false)
	return severity == alertconfig.Critical || s.previous.paged(LossPredicted)
}

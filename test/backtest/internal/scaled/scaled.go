// Package scaled fits the default alert settings to an episode. The backtest reports every episode as if its retention
// were one day, so each threshold and wait is scaled by the retention over a day.
package scaled

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/alertconfig"
)

const day = model.Millis(86_400_000)

// Duration returns d, which is meant for a retention of one day, in proportion to the given retention.
func Duration(d, retention model.Millis) model.Millis {
	return model.Millis(float64(d) / float64(day) * float64(retention))
}

// Settings returns the default alert settings, with the warning and page thresholds scaled to the given retention.
func Settings(retention model.Millis) alertconfig.Settings {
	t := alertconfig.Default()
	t.Warn = Duration(model.MillisOf(t.Warn), retention).Duration()
	t.Page = Duration(model.MillisOf(t.Page), retention).Duration()
	settings, _ := alertconfig.NewSettings(t, nil) // A retention of 0 is an error, and the defaults then apply.
	return settings
}

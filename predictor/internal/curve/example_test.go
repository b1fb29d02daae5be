package curve_test

import (
	"fmt"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/curve"
)

// Two timestamp lookups bracket the largest timestamp up to any offset between their results.
func ExampleTimeCurve() {
	const highWatermark = 500
	var times curve.TimeCurve
	times.Learn(model.TimeAnswer{
		TimeQuestion: model.TimeQuestion{At: 1000},
		Stamped:      model.Stamped{Offset: 100, Stamp: 1010, Found: true},
	}, highWatermark)
	times.Learn(model.TimeAnswer{
		TimeQuestion: model.TimeQuestion{At: 2000},
		Stamped:      model.Stamped{Offset: 200, Stamp: 2010, Found: true},
	}, highWatermark)

	at, below := times.Newest(150)
	lo, _ := at.Get()
	hi, _ := below.Get()
	fmt.Printf("%d <= timestamp < %d\n", lo, hi)
	// Output: 1010 <= timestamp < 2000
}

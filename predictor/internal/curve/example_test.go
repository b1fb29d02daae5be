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
	times.Learn(model.LookupResult{
		At: 1000, Offset: 100, Timestamp: 1010, Found: true,
	}, highWatermark)
	times.Learn(model.LookupResult{
		At: 2000, Offset: 200, Timestamp: 2010, Found: true,
	}, highWatermark)

	at, below := times.Newest(150)
	lo, _ := at.Get()
	hi, _ := below.Get()
	fmt.Printf("%d <= timestamp < %d\n", lo, hi)
	// Output: 1010 <= timestamp < 2000
}

package statuspage

import (
	"fmt"
	"math"

	"kafka-retention-exporter/model"
)

// The size and margins of a chart, which charts.html repeats. Heights are pixels. The width is stretched to that of the
// page, but labels keep their size.
const (
	chartWidth, chartHeight = 1000, 200
	marginTop, marginBottom = 24, 24
)

// axes maps milliseconds after start, and values, to chart coordinates.
type axes struct {
	start     model.Instant
	span      float64 // milliseconds
	low, high float64
}

func (p axes) x(after float64) float64 {
	return round(chartWidth * min(max(after, 0), p.span) / p.span)
}

func (p axes) xAt(at model.Instant) float64 { return p.x(float64(at.Sub(p.start))) }

func (p axes) y(value float64) float64 {
	share := (min(max(value, p.low), p.high) - p.low) / (p.high - p.low)
	return round(chartHeight - marginBottom - (chartHeight-marginTop-marginBottom)*share)
}

// round rounds to one decimal, which keeps the page small and identical across platforms.
func round(x float64) float64 { return float64(int(x*10+0.5)) / 10 }

// across formats an x coordinate as a percentage of the chart's width.
func across(x float64) string { return fmt.Sprintf("%.4g%%", 100*x/chartWidth) }

// xLabel is a labelled x coordinate.
type xLabel struct {
	X      float64
	Anchor string // SVG text-anchor
	Text   string
}

// labelAt returns a label that stays inside the chart, even if it takes two thirds of a narrow one.
func labelAt(x float64, text string) xLabel {
	switch {
	case x < chartWidth/3:
		return xLabel{x, "start", text}
	case x > chartWidth*2/3:
		return xLabel{x, "end", text}
	}
	return xLabel{x, "middle", text}
}

// yLabel is a labelled y coordinate.
type yLabel struct {
	Y    float64
	Text string
}

// roundStep rounds milliseconds up to a convenient tick interval.
func roundStep(least float64) float64 {
	const second, hour, day = 1000.0, 3_600_000.0, 86_400_000.0
	for _, step := range []float64{
		second, 2 * second, 5 * second, 10 * second, 30 * second, 60 * second, 120 * second, 300 * second, 600 * second, 1800 * second,
		hour, 2 * hour, 3 * hour, 6 * hour, 12 * hour, day, 2 * day, 5 * day, 10 * day, 30 * day, 100 * day,
	} {
		if step >= least {
			return step
		}
	}
	return math.Ceil(least/(365*day)) * 365 * day
}

package score

// Figure is an estimate with 95% confidence limits, based on N episodes.
type Figure struct {
	Value, Low, High float64
	N                int
}

// Known reports whether any episode contributed.
func (f Figure) Known() bool { return f.N > 0 }

// complement returns the figure for 1 minus the value. The confidence limits change places.
func (f Figure) complement() Figure {
	if !f.Known() {
		return f
	}
	return Figure{Value: 1 - f.Value, Low: 1 - f.High, High: 1 - f.Low, N: f.N}
}

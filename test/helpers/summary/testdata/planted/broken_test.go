//go:build broken

package planted

var _ = undefined

// Package calibration turns the errors of past forecasts into the width of 90 % prediction intervals. An error is
// the absolute log ratio of the actual to the predicted time left.
package calibration

import (
	"cmp"
	"math"
	"slices"
	"strconv"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/internal/retention"
)

// Horizon is a bucket of how far ahead a forecast looks, relative to how long the log keeps a record.
type Horizon uint8

// Near, Mid and Far are the horizon buckets. Horizons is the number of buckets.
const (
	Near Horizon = iota
	Mid
	Far
	Horizons = 3
)

// HorizonOf returns the bucket of a forecast that predicts the given time left, on a log that keeps its records for
// lifetime.
func HorizonOf(left, lifetime model.Millis) Horizon {
	switch {
	case left*10 < nearTenths*lifetime:
		return Near
	case left*10 < midTenths*lifetime:
		return Mid
	}
	return Far
}

// Class groups forecasts with similar errors.
type Class struct {
	rule    retention.Rule
	horizon Horizon
	// digits is the number of decimal digits in retention.ms, or 0 without that limit. It keeps topics with a short
	// retention apart: they yield many errors, of a different size, and would otherwise dominate the pool.
	digits uint8
}

// ClassOf returns the class of a forecast on a topic with the given settings.
func ClassOf(rule retention.Rule, h Horizon, set *model.Settings) Class {
	c := Class{rule: rule, horizon: h}
	if retention.Timed(set) {
		c.digits = uint8(len(strconv.AppendInt(make([]byte, 0, 20), int64(set.RetentionMs), 10)))
	}
	return c
}

// Pool holds the recent forecast errors of all partitions, by class.
type Pool map[Class]pooled

// pooled holds the last maxPooled forecast errors of one class.
type pooled struct {
	codes []uint8 // codes are the forecast errors, oldest first, each as one byte on a logarithmic scale.
	width float64 // width is the 90 % quantile of the errors.
}

// add appends encoded errors to a class, drops the oldest beyond maxPooled, and recomputes their 90 % quantile.
func (p Pool) add(c Class, codes ...uint8) {
	all := append(p[c].codes, codes...)
	all = slices.Delete(all, 0, max(0, len(all)-maxPooled))
	p[c] = pooled{codes: all, width: quantile90(slices.Clone(all))}
}

// Save returns the pooled forecast errors for the state file, as one entry per class in a fixed order. In an entry,
// Zone is the horizon, Kin is the number of digits in retention.ms, and Labels are the errors at one byte each.
func (p Pool) Save() (out []checkpoint.Errors) {
	for class, errors := range p {
		out = append(out, checkpoint.Errors{
			Rule:   uint8(class.rule),
			Zone:   uint8(class.horizon),
			Kin:    class.digits,
			Labels: slices.Clone(errors.codes),
		})
	}
	slices.SortFunc(out, func(a, b checkpoint.Errors) int {
		return cmp.Or(cmp.Compare(a.Rule, b.Rule), cmp.Compare(a.Zone, b.Zone), cmp.Compare(a.Kin, b.Kin))
	})
	return out
}

// Restore adds the saved forecast errors of one class to the pool, unless there are none or the horizon is invalid. In
// the saved entry, Zone is the horizon (how far ahead the forecasts looked), Kin is the number of digits in
// retention.ms, and Labels holds each error as one byte on a logarithmic scale.
func (p Pool) Restore(c checkpoint.Errors) {
	if c.Zone < Horizons && len(c.Labels) > 0 {
		p.add(Class{rule: retention.Rule(c.Rule), horizon: Horizon(c.Zone), digits: c.Kin}, c.Labels...)
	}
}

// Errors holds the recent forecast errors of one partition, and gives the width of its prediction intervals.
//
// For each horizon, the width comes from the first of three sources that has enough errors: the partition itself,
// the pool of all partitions, or DefaultWidth. Add records an error in both the partition and the pool. The
// partition's own errors are all of one retention rule, and an error under the other rule discards them.
type Errors struct {
	pool Pool
	own  *ownErrors // own holds this partition's forecast errors. It is nil until the first is measured.
}

// ownErrors holds one partition's errors under one retention rule, by horizon.
type ownErrors struct {
	rule  retention.Rule
	rings [Horizons]ring
}

// ring is a ring buffer of up to maxOwn encoded errors.
type ring struct {
	count uint8 // count is the number of codes in use.
	next  uint8 // next is the index that the next error overwrites.
	codes [maxOwn]uint8
}

func (r *ring) add(code uint8) {
	r.codes[r.next] = code
	r.next = (r.next + 1) % maxOwn
	r.count = min(r.count+1, maxOwn)
}

// NewErrors returns an empty error history for a new partition, backed by the pool.
func (p Pool) NewErrors() Errors { return Errors{pool: p} }

// Add records the error of one forecast. predicted is the time left that was forecast, and miss is the actual minus
// the predicted time left, both in milliseconds. The part of the miss within tolerance does not count as an error.
func (e *Errors) Add(c Class, predicted, miss float64, tolerance model.Millis) {
	noRetentionLimit := c.rule == 0
	if predicted <= 0 || noRetentionLimit {
		return
	}
	actual := predicted + math.Copysign(max(math.Abs(miss)-float64(tolerance), 0), miss)
	code := encode(math.Abs(math.Log(max(actual, 1) / predicted)))
	if e.own == nil || e.own.rule != c.rule {
		e.own = &ownErrors{rule: c.rule}
	}
	e.own.rings[c.horizon].add(code)
	e.pool.add(c, code)
}

// Width returns the log ratio of actual to predicted time left that nine in ten forecasts of a class stay within. If
// too few errors are known, it returns DefaultWidth and false.
func (e *Errors) Width(c Class) (logRatio float64, learned bool) {
	if e.own != nil && e.own.rule == c.rule && e.own.rings[c.horizon].count >= minOwn {
		sorted := e.own.rings[c.horizon] // This copies the ring, because quantile90 sorts its argument.
		return quantile90(sorted.codes[:sorted.count]), true
	}
	if all := e.pool[c]; len(all.codes) >= minPooled {
		return all.width, true
	}
	return DefaultWidth, false
}

// Save writes the partition's own errors to its checkpoint.
func (e *Errors) Save(c *checkpoint.Partition) {
	if e.own != nil {
		c.Rule = uint8(e.own.rule)
		for _, r := range e.own.rings {
			c.Errors = append(c.Errors, append([]byte{}, r.codes[:r.count]...))
		}
	}
}

// Restore loads the partition's own errors from its checkpoint.
func (e *Errors) Restore(c *checkpoint.Partition) {
	if c.Rule != 0 && len(c.Errors) == Horizons {
		e.own = &ownErrors{rule: retention.Rule(c.Rule)}
		for h, codes := range c.Errors {
			for _, code := range codes {
				e.own.rings[h].add(code)
			}
		}
	}
}

// A forecast error, the absolute log ratio of actual to predicted time, is stored as one byte. Byte b stands for
// minError * 2^(b/codesPerDoubling), which is at most about 6. This scale is part of the state file format.
const (
	minError         = 1e-4
	codesPerDoubling = 16
)

// encode returns the one-byte code of an error (an absolute log ratio of actual to predicted time), rounded up.
func encode(logRatio float64) uint8 {
	return uint8(min(math.Ceil(codesPerDoubling*math.Log2(max(1, logRatio/minError))), math.MaxUint8))
}

// quantile90 sorts the encoded errors in place and returns their 90 % quantile, decoded. To be cautious with few
// errors, it ranks them as if there were one more error, larger than all the others.
func quantile90(codes []uint8) float64 {
	slices.Sort(codes)
	rank := min(int(math.Ceil(0.9*float64(len(codes)+1))), len(codes))
	return minError * math.Exp2(float64(codes[rank-1])/codesPerDoubling)
}

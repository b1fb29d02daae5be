package protect

import (
	"errors"
	"maps"
	"slices"

	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/model"
)

// configs are both keys of a topic.
type configs map[topicconfig.Key]Config

var errDisagree = errors.New("its replicas have different limits")

// agreed returns the configs on which the replicas agree, with the shortest default. mixed is set if they inherit
// different values.
func (d Description) agreed() (out configs, mixed bool, err error) {
	if d.Err != nil {
		return nil, false, d.Err
	}
	for _, broker := range slices.Sorted(maps.Keys(d.Replicas)) {
		if out == nil {
			out = maps.Clone(d.Replicas[broker])
		}
		for key, c := range d.Replicas[broker] {
			first := out[key]
			if !first.Same(c.Setting) {
				return nil, false, errDisagree
			}
			mixed = mixed || first.Value != c.Value
			if key.KeepsLess(c.Default, first.Default) {
				out[key] = c
			}
		}
	}
	if keys := topicconfig.Keys(); len(out) != len(keys[:]) {
		return nil, false, errors.New("no replica returned its limits")
	}
	return out, mixed, nil
}

// reconcile makes a record agree with the config. Any value that protect has sent is ours, whenever it shows up, until
// someone else changes that limit. late is set if one arrived after the restore.
func (r *Record) reconcile(now model.Instant, actual configs) (late bool) {
	wasExtended := r.extended()
	waiting, foreign := false, false
	for i := range r.Limits {
		l := &r.Limits[i]
		c := actual[l.Key]
		if l.ours(c.Setting) && l.Original.Inherited() {
			l.Original.Value = c.Default
		}
		switch {
		case c.Same(l.Next):
		case r.Pending && c.Same(l.Previous):
			waiting = true
		case l.ours(c.Setting):
			l.Next, late = c.Setting, !wasExtended
		case l.ours(l.Next) || r.Pending && l.ours(l.Previous):
			l.Next, l.Written, foreign = c.Setting, []int64{}, true
		default:
			l.Next = c.Setting
		}
	}
	if foreign {
		r.Yielded, r.At, r.Unsafe = true, now, ""
	}
	if foreign || r.Pending && !waiting && r.Reason.suspends() {
		for i := range r.Groups {
			r.Groups[i].Suspended = true
		}
	}
	r.Pending = r.Pending && waiting
	return late
}

// extended reports whether the topic may have a value of ours, as far as the record shows.
func (r *Record) extended() bool {
	return slices.ContainsFunc(r.Limits, func(l Limit) bool { return l.ours(l.Next) || r.Pending && l.ours(l.Previous) })
}

package pairstate

import (
	"testing"

	"kafka-retention-exporter/model"
)

func commit(q *Pair) { q.becomeCommitted(40, ownLog) }
func assume(q *Pair) { q.becomeAssumed(&assumption{arrived: model.Known[model.Offset](40)}) }
func expire(q *Pair) { q.becomeExpired(1) }

// answers is what the other packages learn about the state of a pair.
type answers struct{ hasOffset, assumed, neverCommitted, expired, removed, cleared bool }

func answersOf(q *Pair) answers {
	return answers{q.HasOffset(), q.Assumed(), q.NeverCommitted(), q.Expired(), q.IsRemoved(), q.Cleared()}
}

func TestEachStateOfAnOffsetSurvivesARestart(t *testing.T) {
	type changes = []func(*Pair)
	clearOffset, remove, forget := (*Pair).BecomeCleared, (*Pair).BecomeDeleted, (*Pair).becomeUnknown
	for name, test := range map[string]struct {
		changes changes
		want    answers
	}{
		"a new pair has no offset":                     {nil, answers{}},
		"a commit":                                     {changes{commit}, answers{hasOffset: true}},
		"an expired offset stays the position":         {changes{commit, expire}, answers{expired: true, removed: true}},
		"an offset that a member has cleared does too": {changes{commit, expire, clearOffset}, answers{expired: true, removed: true, cleared: true}},
		"a deleted offset is no position":              {changes{commit, expire, remove}, answers{removed: true}},
		"a commit after an expiry":                     {changes{commit, expire, commit}, answers{hasOffset: true}},
		"a commit after a deletion":                    {changes{commit, expire, remove, commit}, answers{hasOffset: true}},
		"an assumed offset":                            {changes{assume}, answers{assumed: true, neverCommitted: true}},
		"an assumed offset expires with the others":    {changes{assume, expire}, answers{neverCommitted: true, expired: true, removed: true}},
		"an assumed offset is deleted with the others": {changes{assume, expire, remove}, answers{removed: true}},
		"a first commit replaces an assumed offset":    {changes{assume, commit}, answers{hasOffset: true}},
		"an assumption is dropped":                     {changes{assume, forget}, answers{}},
	} {
		q := new(Pair)
		for _, change := range test.changes {
			change(q)
		}
		for when, q := range map[string]*Pair{"before": q, "after": Restore(q.Save(model.PairKey{}, 2), 2)} {
			if got := answersOf(q); got != test.want {
				t.Errorf("%s, %s a restart: got %+v, want %+v", name, when, got, test.want)
			}
			if hasAssumption := q.rare().assumption != nil; hasAssumption != test.want.neverCommitted {
				t.Errorf("%s, %s a restart: it has an assumption: %t", name, when, hasAssumption)
			}
			if hasPosition := test.want != (answers{}); hasPosition && q.offset != 40 {
				t.Errorf("%s, %s a restart: the offset is %d, want 40", name, when, q.offset)
			}
		}
	}
}

// Package history records what happens to the groups that warn or page. A [Recorder] takes each poll, and gives the open
// incidents and the histories as data, for the log, the status page and the API. It has no clock and does no I/O.
package history

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Kind says what an entry is about. Its values appear in the API, the log and the state file.
type Kind string

// These are the kinds of entry.
const (
	Stopped   Kind = "stopped" // The group has unread records, and no member for the topic.
	Stalled   Kind = "stalled" // Its offsets stand still for another reason.
	ReadAgain Kind = "read_again"

	Warned      Kind = "warned"
	Paged       Kind = "paged"
	PageEnded   Kind = "page_ended" // A warning remains.
	AlertsEnded Kind = "alerts_ended"

	FirstLoss Kind = "first_loss"
	LastLoss  Kind = "last_loss" // Each further loss of the incident replaces this entry.
	Skipped   Kind = "skipped"

	Raised      Kind = "raised"
	RaisedAgain Kind = "raised_again"
	Restored    Kind = "restored"
	RaiseUndone Kind = "raise_undone"

	Lowered        Kind = "lowered"
	LoweringUndone Kind = "lowering_undone"

	OffsetsExpired Kind = "offsets_expired"
	OffsetsSet     Kind = "offsets_set" // They had expired.
	MovedPastLoss  Kind = "moved_past_loss"
	MovedBack      Kind = "moved_back"
	MovedForward   Kind = "moved_forward"

	Began   Kind = "began" // The exporter started without a saved history.
	Gap     Kind = "gap"
	Omitted Kind = "omitted" // It stands for the entries between the first and the latest.
)

// Entry is one event of a group, on all the topics that it concerns. The JSON tags are those of the state file.
type Entry struct {
	Kind Kind          `json:"k"`
	At   model.Instant `json:"a"`
	// Until is when a gap ended, or when the last of the topics or omitted entries followed. It is 0 if there is only one time.
	Until model.Instant `json:"u,omitempty"`
	// OrEarlier is set if no poll saw the event, so that At is only when it was noticed.
	OrEarlier bool   `json:"e,omitempty"`
	Topics    Topics `json:"t,omitzero"`
	// Count is the number of records, or for Omitted that of the entries. For LastLoss it includes all losses from the
	// first one on. It is 0 if it is unknown.
	Count   int64 `json:"n,omitempty"`
	IsBound bool  `json:"b,omitempty"` // IsBound is set if Count is only an upper bound.

	// Alert and Cause are those of the most urgent topic.
	Alert verdict.AlertName `json:"al,omitempty"`
	Cause verdict.Cause     `json:"c,omitempty"`
	Owner string            `json:"o,omitempty"`
	// StillStopped is set if the alerts have ended although the group does not read, as after a raise.
	StillStopped bool `json:"s,omitempty"`
	// GroupIsGone is set instead if the poll no longer lists the group, as after its deletion.
	GroupIsGone bool `json:"g,omitempty"`

	// Limits are the changes on the first of Topics.
	Limits    []LimitChange `json:"l,omitempty"`
	ByProtect bool          `json:"p,omitempty"`
}

// end returns the latest time of the entry.
func (e *Entry) end() model.Instant { return max(e.At, e.Until) }

// include makes the entry cover the topics and the times of another.
func (e *Entry) include(other Entry) {
	if e.Kind == "" {
		*e = other
		return
	}
	end := max(e.end(), other.end())
	if other.At < e.At {
		e.At, e.OrEarlier = other.At, other.OrEarlier
	}
	if end > e.At {
		e.Until = end
	}
	e.Topics = e.Topics.with(other.Topics)
	e.Count += other.Count
	e.IsBound = e.IsBound || other.IsBound
}

// maxNames is how many topics an entry names.
const maxNames = 3

// Topics counts some topics, and names the first few. Copies share Names, so it is read-only.
type Topics struct {
	Count int      `json:"n"`
	Names []string `json:"s"`
}

// oneTopic returns no topic for the empty name, which stands for the unknown partitions of a group.
func oneTopic(name string) Topics {
	if name == "" {
		return Topics{}
	}
	return Topics{1, []string{name}}
}

func (t Topics) with(other Topics) Topics {
	t.Count += other.Count
	if room := maxNames - len(t.Names); room > 0 {
		t.Names = slices.Concat(t.Names, other.Names[:min(room, len(other.Names))])
	}
	return t
}

// LimitChange is a change of retention.ms or retention.bytes.
type LimitChange struct {
	Key  topicconfig.Key `json:"k"`
	From int64           `json:"f"`
	To   int64           `json:"t"`
}

// batch collects the entries of one group in one poll, with one entry for all topics of each kind.
type batch []Entry

func (b *batch) add(e Entry) {
	i := slices.IndexFunc(*b, func(other Entry) bool { return other.isLike(&e) })
	if i < 0 {
		*b = append(*b, e)
		return
	}
	(*b)[i].include(e)
}

// isLike reports whether two entries can be one if their times allow it.
func (e *Entry) isLike(other *Entry) bool {
	return e.Kind == other.Kind && e.ByProtect == other.ByProtect
}

package stories

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
)

// This file has each case in which offsets that a consumer has not read need not be on the list of losses.

const (
	// mayBeMarkers is how many offsets at either end of a gap the exporter may take for transaction markers.
	mayBeMarkers = 2
	// followedFor is for how long a group that is not required is followed after its offset has expired.
	followedFor = 30 * sim.Day
	// guessedFor replaces followedFor for a group that seems to have stopped for good.
	guessedFor = 7 * sim.Day
	// longestTransaction is Kafka's default of transaction.max.timeout.ms.
	longestTransaction = 15 * sim.Minute
)

// ground is why an exception is allowed.
type ground string

const (
	needNotRead  ground = "need not read"
	limitOfKafka ground = "Kafka does not show it"
	// notListedYet marks a loss that Kafka shows, and that the exporter should list.
	notListedYet ground = "not listed yet"
)

// exception is a named case in which the judge asks for less.
type exception struct {
	ground ground
	name   string
}

// These exceptions cover a part of a gap, or a gap of which a part is listed.
var (
	deletedBeforeTheFirstPoll = exception{limitOfKafka, "records that were deleted before the first poll"}
	olderThanTheFirstCommit   = exception{limitOfKafka, "records from before the group was seen, on a partition without a commit"}
	noLongerRemembered        = exception{needNotRead, "a group without offsets that is no longer remembered"}
	endsOfAListedRange        = exception{limitOfKafka, "up to two offsets at the ends of a listed range"}
)

// After its offsets have expired, the exporter lists no more deletions for a group that seems to have stopped for good.
var (
	expiredVisitor   = exception{notListedYet, "deletions after the expiry of a group that was used only briefly"}
	expiredOvertaken = exception{notListedYet, "deletions after the expiry of a group that was found below the log start"}
	expiredLeaver    = exception{notListedYet, "deletions after the expiry of a group whose members have left the topic"}
)

// unlistedGap is a gap of which no part is listed, with what the last poll before it could see.
type unlistedGap struct {
	sim.Gap
	sight
	pair *watchedPair
}

// wholeGapExceptions are tried in their order.
var wholeGapExceptions = []struct {
	exception
	applies func(unlistedGap) bool
}{
	{exception{needNotRead, "a retired or exempt group"}, func(g unlistedGap) bool { return !g.isNeeded }},
	{exception{needNotRead, "only transaction markers"}, unlistedGap.hasOnlyMarkers},
	{exception{needNotRead, "one or two offsets just after a running consumer's last record"}, unlistedGap.followsTheLastRead},
	{exception{needNotRead, "a partition that a consumer with assign() has never read"}, unlistedGap.seemsNotAssigned},
	{exception{limitOfKafka, "a group that the filters hide"}, func(g unlistedGap) bool { return g.isHidden }},
	{exception{limitOfKafka, "no poll has seen an offset of the group on the topic"}, unlistedGap.wasNeverSeen},
	{exception{limitOfKafka, "a deliberate seek"}, func(g unlistedGap) bool { return g.Sought }},
	{exception{limitOfKafka, "fewer records than a running group reads between two commits"}, unlistedGap.hidesBetweenCommits},
	{exception{limitOfKafka, "a group that had no lag until the deletion"}, unlistedGap.hadNoLag},
	{exception{notListedYet, "a few records that each came alone"}, unlistedGap.isFewThatCameAlone},
	{exception{notListedYet, "up to 16 offsets that came together"}, unlistedGap.isFewThatCameTogether},
}

// excuse returns the first exception that applies.
func (g unlistedGap) excuse() (e exception, found bool) {
	for _, candidate := range wholeGapExceptions {
		if candidate.applies(g) {
			return candidate.exception, true
		}
	}
	return exception{}, false
}

// isForgotten reports whether the exporter need no longer follow the consumer's expired offset.
func (s sight) isForgotten() bool {
	limit := followedFor
	if _, seemsRetired := s.seemsRetired(); seemsRetired {
		limit = guessedFor
	}
	return !s.isRequired && s.offsetSeenAt != 0 && s.at.Sub(s.offsetSeenAt) >= limit-sim.Hour
}

// seemsRetired returns the exception for a consumer without offsets that may have stopped for good.
func (s sight) seemsRetired() (e exception, found bool) {
	switch {
	case s.isRequired || !s.hasExpired:
	case s.hasOnlyVisited:
		return expiredVisitor, true
	case s.wasFoundOvertaken:
		return expiredOvertaken, true
	case s.hasLeftTopic:
		return expiredLeaver, true
	}
	return exception{}, false
}

func (g unlistedGap) size() model.Offset { return g.To - g.From }

func (g unlistedGap) hasOnlyMarkers() bool { return g.pair.partition.Records(g.From, g.To) == 0 }

func (g unlistedGap) followsTheLastRead() bool {
	p := g.pair.partition
	return g.isRunning && g.size() <= mayBeMarkers && g.From > 0 && p.Arrival(g.To-1).Sub(p.Arrival(g.From-1)) <= sim.Minute
}

// seemsNotAssigned reports whether records have waited for a day, or a whole retention, while the consumer committed only elsewhere.
func (g unlistedGap) seemsNotAssigned() bool {
	p := g.pair
	hasWaited := g.From < p.partition.Log.Start() || g.at.Sub(p.partition.Arrival(g.From)) >= sim.Day
	return p.consumer.Assigns && !g.isRequired && g.offsetSeenAt == 0 && g.hasSeenTopic && hasWaited
}

func (g unlistedGap) wasNeverSeen() bool { return !g.hasSeenTopic }

// isShownByItsOffset reports whether a poll saw that the consumer would reset, whatever its pace.
func (g unlistedGap) isShownByItsOffset() bool { return g.isInvalid && g.size() > mayBeMarkers }

func (g unlistedGap) hidesBetweenCommits() bool {
	return g.size() <= g.readPerCommit && !g.isShownByItsOffset()
}

func (g unlistedGap) hadNoLag() bool {
	return g.lag <= g.readPerCommit && !g.hasAlert && !g.isShownByItsOffset()
}

// isFew reports whether the gap is as small as markers, or as an aborted transaction that a running consumer has left.
func (g unlistedGap) isFew() bool {
	return g.size() <= mayBeMarkers || g.size() <= fewOffsets && g.To <= g.fewUnreadTo+mayBeMarkers
}

func (g unlistedGap) isFewThatCameAlone() bool { return g.isFew() && g.eachCameAlone() }

func (g unlistedGap) isFewThatCameTogether() bool { return g.isFew() && !g.eachCameAlone() }

// eachCameAlone reports whether no offset of the gap has a neighbour with which it could be in one transaction.
func (g unlistedGap) eachCameAlone() bool {
	p := g.pair.partition
	var pauses []model.Millis
	for offset := max(1, g.From); offset <= min(g.To, p.Log.End()-1); offset++ {
		pauses = append(pauses, p.Arrival(offset).Sub(p.Arrival(offset-1)))
	}
	return !slices.ContainsFunc(pauses, func(pause model.Millis) bool { return pause <= 2*longestTransaction })
}

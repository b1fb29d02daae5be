package judges

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
)

// This file has each case in which offsets that a consumer has not read need not be on the list of losses.

const (
	// mayBeMarkers is how many offsets at either end of a gap the exporter may take for transaction markers.
	mayBeMarkers = 2
	// followedFor is for how long a group that is not required is followed after its offset has expired.
	followedFor = 30 * sim.Day
	// guessedFor replaces followedFor for a generated ID that seems to have stopped for good.
	guessedFor = 7 * sim.Day
)

// ground is why an exception is allowed.
type ground string

const (
	needNotRead  ground = "need not read"
	limitOfKafka ground = "Kafka does not show it"
)

// exception is a named case in which the judge asks for less.
type exception struct {
	ground ground
	name   string
}

// These exceptions cover a part of a gap, or a gap of which a part is listed.
var (
	deletedBeforeTheFirstPoll = exception{limitOfKafka, "records that were deleted before the first poll"}
	olderThanTheFirstCommit   = exception{limitOfKafka, "records from before the group was seen, on a partition without a commit, if it has read none elsewhere"}
	noLongerRemembered        = exception{needNotRead, "a group without offsets that is no longer remembered"}
	endsOfAListedRange        = exception{limitOfKafka, "up to two offsets at the ends of a listed range"}
)

// unlistedGap is a gap of which no part is listed, with what the last poll before it could see.
type unlistedGap struct {
	sim.Gap
	sight
	pair *WatchedPair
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
	{exception{limitOfKafka, "one or two skipped offsets, which may be markers"}, unlistedGap.isShortSkip},
	{exception{limitOfKafka, "a deliberate seek"}, func(g unlistedGap) bool { return g.Sought }},
	{exception{limitOfKafka, "fewer records than a running group reads between two commits"}, unlistedGap.hidesBetweenCommits},
	{exception{limitOfKafka, "a group that had no lag until the deletion"}, unlistedGap.hadNoLag},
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
	if s.hasExpired && s.hasGeneratedID && (s.hasOnlyVisited || s.hasLeftTopic) {
		limit = guessedFor
	}
	return !s.isRequired && s.offsetSeenAt != 0 && s.at.Sub(s.offsetSeenAt) >= limit-sim.Hour
}

func (g unlistedGap) size() model.Offset { return g.To - g.From }

func (g unlistedGap) hasOnlyMarkers() bool { return g.pair.partition.Records(g.From, g.To) == 0 }

func (g unlistedGap) followsTheLastRead() bool {
	p := g.pair.partition
	markerDelay := sim.Minute + 2*g.pair.cluster.Poll // Polls date both the commit and the arrival.
	return g.isRunning && g.size() <= mayBeMarkers && g.From > 0 && p.Arrival(g.To-1).Sub(p.Arrival(g.From-1)) <= markerDelay
}

func (g unlistedGap) isShortSkip() bool {
	return g.size() <= mayBeMarkers && g.From >= g.pair.partition.Log.Start()
}

// seemsNotAssigned reports whether records have waited for a day, or a whole retention, while the consumer committed only elsewhere.
func (g unlistedGap) seemsNotAssigned() bool {
	p := g.pair
	hasWaited := g.From < p.partition.Log.Start() || g.at.Sub(p.partition.Arrival(g.From)) >= sim.Day
	return p.consumer.Assigns && !g.isRequired && g.offsetSeenAt == 0 && g.hasSeenTopic && hasWaited
}

func (g unlistedGap) wasNeverSeen() bool { return !g.hasSeenTopic }

// isShownByItsOffset reports whether a poll saw that the consumer would reset, whatever its pace.
func (g unlistedGap) isShownByItsOffset() bool {
	isDeletedBeforeItBegan := g.hasNotBegun && g.To <= g.pair.partition.Log.Start()
	return (g.isInvalid || isDeletedBeforeItBegan) && g.size() > mayBeMarkers
}

func (g unlistedGap) hidesBetweenCommits() bool {
	return g.size() <= g.readPerCommit && !g.isShownByItsOffset()
}

func (g unlistedGap) hadNoLag() bool {
	return g.lag <= g.readPerCommit && !g.hasAlert && !g.isShownByItsOffset()
}

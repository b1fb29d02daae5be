package random

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
)

// asker is the way in which the operator asks whether a retention may be lowered.
type asker string

const (
	byWhatIf   asker = "whatif"
	byNotice   asker = "the notice"
	byRollback asker = "rollback"
	byProtect  asker = "protect"
	byFile     asker = "whatif --from-file"
	// With beforeStart, the topic has the lower limit all the time, and the question is whether to start the suspect.
	beforeStart asker = "check, recover or a message"
)

// followsRaise reports whether the lower limit is one from before a raise.
func (a asker) followsRaise() bool { return a == byNotice || a == byRollback || a == byProtect }

// These two group IDs differ only in a generated part.
const oldID, newID = "etl-3fa85f64", "etl-9c1d2e7b"

// loweringScript is the past of the topic orders, up to the moment at which the operator asks for a lower limit.
type loweringScript struct {
	script

	asker asker
	// limit is retention.ms or retention.bytes, and kept is for how long its lower value keeps a record.
	limit string
	kept  model.Millis
	// The exporter starts at watchedFrom. The script ends when the operator asks.
	watchedFrom     model.Millis
	partitions      int
	rate            float64 // It is 0 if the records are sparse.
	isTransactional bool
	// quietFrom, unless it is 0, is when the sparse records end.
	quietFrom model.Millis

	// past names what has happened to the suspect, a needed group that is away or behind. Both are empty in a control.
	past, suspect string
	groups        []string
	// unneeded has the groups that never come back, because they are deleted, exempt or replaced without a backlog.
	unneeded map[string]bool
	// overrides has the settings of each group's entry.
	overrides map[string][]string
	// kinds says what else the story has, such as a format, for the counts of the test.
	kinds []string

	// These are set for byProtect and for byFile.
	protection  protection
	pullRequest pullRequest
}

// The higher limit keeps a record for keptByHigher.
const keptByHigher = 3 * sim.Day

// The topic configs that the stories set.
const (
	retentionMs       = "retention.ms"
	retentionBytes    = "retention.bytes"
	segmentMs         = "segment.ms"
	segmentBytes      = "segment.bytes"
	cleanupPolicy     = "cleanup.policy"
	deleteRetentionMs = "delete.retention.ms"
)

// configs has topic configs by name, each with the value that a broker takes.
type configs map[string]string

// String returns the configs as the arguments of a command.
func (c configs) String() string {
	var settings []string
	for _, key := range slices.Sorted(maps.Keys(c)) {
		settings = append(settings, key+"="+c[key])
	}
	return strings.Join(settings, " ")
}

func millisText(d model.Millis) string { return fmt.Sprint(int64(d)) }

func (s *loweringScript) bytesIn(d model.Millis) string {
	return fmt.Sprint(int64(s.rate * judges.Seconds(d) * sim.RecordBytes))
}

// limitThatKeeps returns the value of the limit that keeps a record of orders for so long.
func (s *loweringScript) limitThatKeeps(d model.Millis) string {
	if s.limit == retentionBytes {
		return s.bytesIn(d)
	}
	return millisText(d)
}

// lower and higher return the two limits, each as KEY=VALUE.
func (s *loweringScript) lower() string  { return s.limit + "=" + s.limitThatKeeps(s.kept) }
func (s *loweringScript) higher() string { return s.limit + "=" + s.limitThatKeeps(keptByHigher) }

const (
	deadListener    = "a dead listener"
	addedPartitions = "added partitions"
)

// suspectPasts are the ways in which a needed group comes to look like a retired one, or its backlog like markers.
var suspectPasts = []struct {
	name     string
	isSparse bool
	draw     func(*loweringScript)
}{
	{deadListener, false, (*loweringScript).drawDeadListener},
	{"a failure in the first hours", false, (*loweringScript).drawEarlyFailure},
	{"a stop before the exporter started", false, (*loweringScript).drawUnseenStop},
	{"sparse records", true, (*loweringScript).drawSparseBacklog},
	{"a backfill in turns", false, (*loweringScript).drawBackfillInTurns},
	{"a backfill on a quiet topic", true, (*loweringScript).drawBackfillInTurns},
	{addedPartitions, false, (*loweringScript).drawAddedPartitions},
	{"an expiry", false, (*loweringScript).drawExpiry},
	{"a replaced ID with a backlog", false, (*loweringScript).drawReplacedBacklog},
}

// newLoweringScript draws a past before a question about a lower limit, and which of the askers gets that question.
func newLoweringScript(seed uint64, askers []asker) *loweringScript {
	s := &loweringScript{script: newScript(seed), unneeded: map[string]bool{}, overrides: map[string][]string{}}
	past := suspectPasts[s.random.IntN(len(suspectPasts))]
	s.asker = askers[s.random.IntN(len(askers))]
	isControl := seed%3 == 0 && s.asker != beforeStart
	s.kept = s.duration(90*sim.Minute, 3*sim.Hour)
	s.watchedFrom = s.moment(s.kept, 2*s.kept)
	s.add(s.watchedFrom, "exporter start")

	isSparse := past.isSparse
	if isControl {
		isSparse = s.oneIn(3)
	}
	s.drawTopic(isSparse)
	switch s.asker {
	case byNotice, byRollback:
		s.drawRaise()
	case byProtect:
		s.drawProtectedOutage()
	default:
		s.end = s.watchedFrom + s.moment(s.kept*5/4, 3*s.kept)
	}
	s.drawHealthyGroup("steady")
	if isControl {
		s.drawControl()
	} else {
		s.past, s.suspect = past.name, "app"
		past.draw(s)
		if s.oneIn(6) {
			s.overrides[s.suspect] = []string{isRequiredSetting}
		}
	}
	if isSparse {
		s.drawSparseRecords()
	}
	if s.asker == byProtect {
		s.drawPolicy()
	}
	if len(s.overrides) > 0 {
		s.describe("%s", s.overridesCommand())
	}
	if s.oneIn(5) {
		s.add(s.moment(s.watchedFrom+sim.Minute, s.end-30*sim.Minute), "exporter restart")
	}
	return s
}

func (s *loweringScript) drawTopic(isSparse bool) {
	s.partitions, s.isTransactional = 2, s.oneIn(3)
	segment := s.duration(s.kept/20, s.kept/4)
	first, options := configs{segmentMs: millisText(segment)}, ""
	s.limit = retentionMs
	if !isSparse {
		s.rate = s.logBetween(0.2, 1)
	}
	if s.isTransactional {
		options = "transactional"
	} else if limitsSize := !isSparse && s.oneIn(4); limitsSize {
		s.limit, first[segmentBytes] = retentionBytes, s.bytesIn(segment)
	}
	first[s.limit] = s.limitThatKeeps(s.kept)
	switch s.asker {
	case byWhatIf:
		first[s.limit] = s.limitThatKeeps(keptByHigher)
	case byFile:
		first = s.drawPullRequest(first)
	}
	s.add(0, "topic orders partitions=%d rate=%.2f %s %s", s.partitions, s.rate, first, options)
}

// drawSparseRecords gives each partition single records, far apart.
func (s *loweringScript) drawSparseRecords() {
	for partition := range s.partitions {
		for at := sim.Minute; at < cmp.Or(s.quietFrom, s.end); at += s.moment(10*sim.Minute, sim.Hour) {
			s.add(at, "produce orders %d 1", partition)
		}
	}
}

// drawRaise makes billing hang until it alerts. The operator raises the limit, and asks once billing has caught up.
func (s *loweringScript) drawRaise() {
	failsAt := s.drawHangOfBilling()
	raisedAt := failsAt + s.moment(s.kept*8/10, s.kept*9/10)
	curedAt := raisedAt + s.moment(5*sim.Minute, 20*sim.Minute)
	s.add(raisedAt, "topic orders %s", s.higher())
	s.add(curedAt, "read billing 100")
	s.end = curedAt + s.moment(40*sim.Minute, 2*sim.Hour)
}

// produceRecords appends too many offsets for them to be markers.
const produceRecords = "produce orders 0 20"

func (s *loweringScript) drawHangOfBilling() (at model.Millis) {
	at = s.watchedFrom + s.moment(20*sim.Minute, s.kept/2)
	s.addGroup(0, "billing", "")
	s.add(at, "read billing 0")
	s.add(at+sim.Minute, produceRecords)
	return at
}

func (s *loweringScript) addGroup(at model.Millis, name, options string) {
	s.groups = append(s.groups, name)
	if name == s.suspect && at == 0 && s.asker == beforeStart {
		options += " latest"
	}
	s.add(at, "group %s orders %s", name, options)
}

func (s *loweringScript) drawHealthyGroup(name string) {
	s.addGroup(0, name, s.drawKind())
	s.add(0, "commit %s %s", name, s.oneOf("10s", "10s", "1m", "5m"))
}

// drawControl adds groups that keep up or need not read.
func (s *loweringScript) drawControl() {
	longBefore := func() model.Millis { return s.moment(s.watchedFrom+5*sim.Minute, s.end-40*sim.Minute) }
	if s.oneIn(2) {
		s.addGroup(0, "frugal", "lazy "+s.oneOf("", "kip848", "assign"))
	}
	if s.oneIn(3) {
		at := longBefore()
		s.addGroup(0, "deployed", s.drawKind())
		s.add(at, "stop deployed")
		s.add(at+s.duration(sim.Minute, 10*sim.Minute), "read deployed 100")
	}
	if s.oneIn(3) {
		at := longBefore()
		s.addGroup(0, "removed", s.drawKind())
		s.add(at-s.duration(sim.Minute, s.kept/3), "stop removed")
		s.add(at, "delete removed")
		s.unneeded["removed"] = true
	}
	if s.oneIn(3) {
		name := s.oneOf("sandbox", "console-consumer-4711")
		s.addGroup(0, name, "")
		s.add(s.moment(sim.Minute, s.end-5*sim.Minute), "stop %s", name)
		s.unneeded[name] = true
		if name == "sandbox" {
			s.overrides[name] = []string{"required: false"}
		}
	}
	if s.oneIn(3) {
		s.addGroup(0, oldID, "")
		s.replaceOldID(longBefore())
		s.unneeded[oldID] = true
	}
}

func (s *loweringScript) replaceOldID(at model.Millis) {
	s.add(at, "stop %s", oldID)
	s.addGroup(at+s.duration(10*sim.Second, 5*sim.Minute), newID, "latest")
}

// troubleTime draws a time at which the exporter runs, at least so long before the operator asks.
func (s *loweringScript) troubleTime(atLeast model.Millis) model.Millis {
	earliest := s.watchedFrom + 2*sim.Minute
	if s.oneIn(3) {
		return s.end - s.duration(atLeast, s.end-earliest)
	}
	return s.moment(earliest, s.end-atLeast)
}

// memberKind draws the options of a group that joins.
func (s *loweringScript) memberKind() string {
	return s.oneOf("", "", "kip848") + " " + s.oneOf("", "lazy")
}

func (s *loweringScript) drawDeadListener() {
	kind := s.memberKind()
	s.addGroup(0, s.suspect, kind)
	s.add(0, "topic payments rate=0.2")
	s.add(0, "group %s payments %s", s.suspect, kind)
	s.add(s.troubleTime(2*sim.Minute), "stop %s/orders", s.suspect)
}

func (s *loweringScript) drawEarlyFailure() {
	longestUse := s.kept / 6
	if !s.asker.followsRaise() {
		longestUse = s.kept
	}
	used := s.duration(2*sim.Minute, longestUse)
	at := s.troubleTime(used + 2*sim.Minute)
	s.addGroup(at, s.suspect, s.memberKind())
	s.add(at, "read %s 100", s.suspect)
	s.add(at+used, "stop %s", s.suspect)
}

func (s *loweringScript) drawUnseenStop() {
	s.addGroup(0, s.suspect, s.drawKind())
	s.add(s.moment(10*sim.Minute, s.watchedFrom-sim.Minute), "stop %s", s.suspect)
	if s.oneIn(4) {
		s.drawShortOffsetsRetention()
	}
}

// drawSparseBacklog makes the suspect stop or hang, with at least one record that comes after that.
func (s *loweringScript) drawSparseBacklog() {
	at := s.troubleTime(10 * sim.Minute)
	if s.oneIn(2) { // The backlog then has only one record.
		at = s.end - s.moment(10*sim.Minute, 40*sim.Minute)
		s.quietFrom = at - sim.Minute
	}
	s.addGroup(0, s.suspect, s.oneOf("assign", s.drawKind()))
	s.add(at-20*sim.Second, "produce orders 0 1")
	s.add(at, s.oneOf("stop %s", "read %s 0"), s.suspect)
	s.add(at+s.duration(10*sim.Second, 8*sim.Minute), "produce orders 0 1")
}

// drawBackfillInTurns starts a new group that commits only on the partition that it reads, and is slow to reach the other.
func (s *loweringScript) drawBackfillInTurns() {
	at := s.end - s.duration(3*sim.Minute, s.kept/2)
	s.addGroup(at, s.suspect, "lazy "+s.oneOf("", "kip848"))
	s.quietFrom = at - s.duration(sim.Minute, s.kept)
	s.add(at, "read %s %.2f", s.suspect, max(s.rate, 0.1)*s.logBetween(2, 200))
	s.add(at, "turns %s %s", s.suspect, judges.Clock(s.duration(s.kept, 4*s.kept)))
	if s.oneIn(3) {
		s.add(s.moment(at+sim.Minute, s.end-sim.Minute), "stop %s", s.suspect)
	}
}

// drawAddedPartitions adds a partition that only the suspect does not find. It may have stopped with nothing else to read.
func (s *loweringScript) drawAddedPartitions() {
	at := s.troubleTime(10 * sim.Minute)
	others := s.groups
	s.addGroup(0, s.suspect, s.memberKind())
	s.add(at, "topic orders partitions=%d", s.partitions+1)
	for _, group := range others {
		s.add(at, "notice %s", group)
	}
	if s.oneIn(3) {
		s.add(at-s.duration(10*sim.Second, 20*sim.Minute), "stop %s", s.suspect)
	}
}

func (s *loweringScript) drawExpiry() {
	expiresAfter := s.drawShortOffsetsRetention()
	s.addGroup(0, s.suspect, s.drawKind())
	s.add(s.troubleTime(expiresAfter+5*sim.Minute), "stop %s", s.suspect)
}

func (s *loweringScript) drawShortOffsetsRetention() model.Millis {
	expiresAfter := s.moment(sim.Hour, s.kept)
	s.describe("offsets.retention %s", judges.Clock(expiresAfter))
	return expiresAfter
}

// drawReplacedBacklog makes an old ID hang before a new one, which begins at the log end, replaces it.
func (s *loweringScript) drawReplacedBacklog() {
	s.suspect = oldID
	at := s.troubleTime(10 * sim.Minute)
	s.addGroup(0, oldID, "")
	s.add(at-s.duration(20*sim.Minute, s.kept*2/3), "read %s 0", oldID)
	s.replaceOldID(at)
}

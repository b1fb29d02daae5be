package judges

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
)

// A message keeps a rate until the measured one differs by a fifth, and shows two digits of it. rateSlack is the factor
// by which a stated rate may therefore differ from the true one.
const rateSlack = 1.35

// longestPeriod is the longest period for which a message may state a mean rate.
// The rate of a job that runs about weekly is the mean of several runs.
const longestPeriod = 24 * sim.Day

// claim is a phrase of a message, with what is needed to compare it with the truth.
type claim struct {
	*facts
	cluster *sim.Cluster
	*watch
	text verdict.Text
	// values are the parts of the phrase that its pattern captures.
	values []string
	check  func(*claim) error
}

var (
	readsFaster = regexp.MustCompile(`reads ([\d.,]+) records? each second while ([\d.,]+) (?:is|are) written`)
	surgedTo    = regexp.MustCompile(`surged to ([\d.,]+) records`)
	// partOfSurge has the two rates in the opposite order.
	partOfSurge = regexp.MustCompile(`surged to ([\d.,]+) records[^,]*, and the group reads ([\d.,]+) of them`)
)

// claimKinds has each kind of figure that a message can state, and its check.
var claimKinds = []struct {
	pattern *regexp.Regexp
	check   func(*claim) error
}{
	{regexp.MustCompile(`no progress since (\d.{15}) UTC`), (*claim).checkNoProgress},
	{regexp.MustCompile(`no progress since the exporter first saw it, at (.{16}) UTC`), (*claim).checkFirstSight},
	{regexp.MustCompile(`joined and left at least once every (\d+ \w+) since (.{16}) UTC`), (*claim).checkDepartures},
	{regexp.MustCompile(`reads ([\d.,]+) of the ([\d.,]+) records? written`), (*claim).checkRates},
	{readsFaster, (*claim).checkRates},
	{regexp.MustCompile(`reads ([\d.,]+) records? each second, and is catching up, which takes (?:about (\d+ \w+)|a few minutes)`), (*claim).checkCatchingUp},
	{regexp.MustCompile(`[Ss]peed up`), (*claim).checkTooSlow},
	{surgedTo, (*claim).checkSurge},
	{partOfSurge, (*claim).checkPartOfSurge},
	{regexp.MustCompile(`To buy (about|at least) (\d+ \w+)`), (*claim).checkTimeBought},
	{regexp.MustCompile(`retention\.ms=\d+,retention\.bytes=\d+`), (*claim).checkBothBind},
	{regexp.MustCompile(`about ([\d.]+) (\w+) more disk`), (*claim).checkDisk},
	{regexp.MustCompile(`lag has used (over|nearly) (\d+)%`), (*claim).checkUsed},
	{regexp.MustCompile(`has deleted (about |up to )?([\d,]+) offsets? that (?:it|the group) had not read`), (*claim).checkDeleted},
	{regexp.MustCompile(`past (about )([\d,]+) record`), (*claim).checkSkipped},
	{regexp.MustCompile(`(?:past|and) up to ([\d,]+) record`), (*claim).checkSkippedAtMost},
	{regexp.MustCompile(`(retention\.\w+) was lowered from .*? at (.{16}) UTC`), (*claim).checkLowered},
	{regexp.MustCompile(`has waited for more than (\d+ \w+)`), (*claim).checkWaited},
	{regexp.MustCompile(`(?:start now skips|they skip) about ([\d,]+) record`), (*claim).checkSkipsAtStart},
	{regexp.MustCompile(`moved past the gap|now reads on`), (*claim).checkPastTheGap},
	{regexp.MustCompile(`now reads on|its running consumers`), (*claim).checkRuns},
	{regexp.MustCompile(`(?:retention\.ms is|retention\.ms was lowered from [^.]*? to) (\d\w*(?: \d+[a-z]+)*)`), (*claim).checkRetention},
}

// claimsIn returns the phrases of a message that state a figure.
func claimsIn(text verdict.Text) (claims []claim) {
	message := strings.Join([]string{text.Why, text.What, text.Advice, text.Notes, text.Command}, " ")
	for _, kind := range claimKinds {
		if match := kind.pattern.FindStringSubmatch(message); match != nil {
			claims = append(claims, claim{text: text, values: match[1:], check: kind.check})
		}
	}
	return claims
}

// Number reads a number as a message writes it.
func Number(text string) float64 {
	n, _ := strconv.ParseFloat(strings.ReplaceAll(text, ",", ""), 64)
	return n
}

func instant(minute string) model.Instant {
	at, _ := time.Parse("2006-01-02 15:04", minute)
	return model.Instant(at.UnixMilli())
}

// lengthOf reads a duration such as "4 hours".
func lengthOf(words string) model.Millis {
	count, unit, _ := strings.Cut(words, " ")
	d, _ := input.PositiveDuration(count + unit[:1])
	return model.MillisOf(d)
}

// WithinFactor reports whether neither number exceeds the other by more than that factor.
func WithinFactor(factor, a, b float64) bool { return a <= factor*b && b <= factor*a }

func minuteText(at model.Instant) string {
	return time.UnixMilli(int64(at)).UTC().Format("2006-01-02 15:04")
}

var namedPartitions = regexp.MustCompile(`(?:backlog is|is not known|does not commit) on partitions? ([\d, and]+)`)

// partitions returns those that the message is about.
func (c *claim) partitions() (numbers []int) {
	match := namedPartitions.FindStringSubmatch(c.text.Why)
	if match == nil {
		return c.own()
	}
	for word := range strings.FieldsSeq(strings.ReplaceAll(match[1], ",", " ")) {
		if n, err := strconv.Atoi(word); err == nil {
			numbers = append(numbers, n)
		}
	}
	return numbers
}

// begunPartitions is partitions without those on which the group has never committed, unless that leaves none. Nothing shows the
// exporter that a group is going to read their older records.
func (c *claim) begunPartitions() []int {
	begun := slices.DeleteFunc(c.partitions(), func(i int) bool { return !c.consumer.HasOffset(i) && !c.consumer.HasExpired(i) })
	if len(begun) == 0 {
		return c.partitions()
	}
	return begun
}

// seenBy returns the time of the first poll that could show an event.
func (c *claim) seenBy(event model.Instant) model.Instant {
	i, _ := slices.BinarySearch(c.polls, event)
	return c.polls[min(i, len(c.polls)-1)]
}

// checkNoProgress accepts any time from the last move of an offset until the partition first had records to read.
func (c *claim) checkNoProgress() error {
	stated := instant(c.values[0])
	movedAt, waitingSince := model.Forever, model.Forever
	for _, i := range c.begunPartitions() {
		p := &c.facts.Partitions[i]
		movedAt, waitingSince = min(movedAt, p.MovedAt), min(waitingSince, p.waitingSince)
	}
	if stated < movedAt.Add(-sim.Minute-c.cluster.Poll) || stated > c.seenBy(waitingSince).Add(c.cluster.Poll) {
		return fmt.Errorf("it has made no progress since %s", minuteText(waitingSince))
	}
	return nil
}

// checkFirstSight requires that an exporter first saw the group at the stated time, and that it has not moved since.
func (c *claim) checkFirstSight() error {
	stated := instant(c.values[0])
	isStated := func(at model.Instant) bool { return stated <= at && at < stated.Add(sim.Minute) }
	stoodStill := func(i int) bool { return c.facts.Partitions[i].MovedAt < stated.Add(sim.Minute) }
	switch {
	case !slices.ContainsFunc(c.partitions(), stoodStill):
		return errors.New("it has moved since then")
	case !slices.ContainsFunc(c.firstPolls, isStated):
		return errors.New("no exporter first saw it then")
	}
	return nil
}

func (c *claim) checkDepartures() error {
	since := instant(c.values[1])
	count, last := c.departuresSince(since)
	if count < 2 {
		return fmt.Errorf("it has left %d times since then", count)
	}
	mean := last.Sub(since) / model.Millis(count-1)
	stated := lengthOf(c.values[0])
	// The first departure is up to a minute after since, and the exporter may see the last one a poll late.
	isRarer := mean > stated+(sim.Minute+c.cluster.Poll)/model.Millis(count-1)
	if isRarer || stated > 2*mean+sim.Minute {
		return fmt.Errorf("it has left once in %s", Clock(mean))
	}
	return nil
}

// inSomePeriod reports whether the true rates on the message's partitions satisfy a test in one period.
func (c *claim) inSomePeriod(test func(trueRates) bool) bool {
	return c.anyPeriod(c.partitions(), c.cluster.Poll, longestPeriod, test)
}

// checkRates requires that both rates held in the same period, and that a long mean does not hide a rise of the traffic.
// Only a job on a schedule and a topic with retention.bytes, whose traffic may come in pulses, are exempt from the latter.
func (c *claim) checkRates() error {
	read, written := Number(c.values[0]), Number(c.values[1])
	agree := func(r trueRates) bool {
		readsAlmostNothing := max(r.read, read) < written/50 // A mean across a downtime of the exporter can be that low.
		return (WithinFactor(rateSlack, r.read, read) || readsAlmostNothing) && WithinFactor(rateSlack, r.written, written)
	}
	if !c.inSomePeriod(agree) {
		return errors.New("no period had both rates")
	}
	_, sized := c.consumer.Topic.Partitions[0].Log.Settings().SizeLimit()
	if scheduled := strings.Contains(c.text.Why, ", and reads"); sized || scheduled {
		return nil
	}
	notHigher := func(r trueRates) bool { return r.written <= rateSlack*written }
	if !c.anyPeriod(c.partitions(), c.cluster.Poll, 20*sim.Minute, notHigher) {
		return errors.New("more has been written for 20 minutes")
	}
	return nil
}

func (c *claim) checkPartOfSurge() error {
	swapped := *c
	swapped.values = []string{c.values[1], c.values[0]}
	return swapped.checkRates()
}

// checkRuns requires that a consumer of the group runs, or has moved an offset so lately that no poll can tell.
func (c *claim) checkRuns() error {
	runs := func(other *sim.Consumer) bool { return other.Group == c.consumer.Group && other.Running }
	if slices.ContainsFunc(c.cluster.Consumers, runs) || c.hasMovedSince(c.cluster.Now.Add(-TimeToNotice)) {
		return nil
	}
	return errors.New("no consumer runs")
}

func (c *claim) checkRetention() error {
	if present := topicconfig.RetentionText(c.consumer.Topic.Partitions[0].Log.Settings().RetentionMs); c.values[0] != present {
		return fmt.Errorf("retention.ms is %s", present)
	}
	return nil
}

func (c *claim) checkCatchingUp() error {
	holdsOn := func(partitions []int) bool {
		backlog := c.backlog(partitions)
		return c.anyPeriod(partitions, c.cluster.Poll, longestPeriod, func(r trueRates) bool { return c.catchesUp(backlog, r) })
	}
	if !holdsOn(c.partitions()) && !holdsOn(c.begunPartitions()) {
		return errors.New("it does not at the rates of any period")
	}
	return nil
}

func (c *claim) catchesUp(backlog float64, r trueRates) bool {
	takes := backlog / (r.read - r.written)
	switch {
	case r.read <= r.written || !WithinFactor(rateSlack, r.read, Number(c.values[0])):
		return false
	case c.values[1] == "":
		return takes <= Seconds(10*sim.Minute)
	}
	return WithinFactor(2, takes, Seconds(lengthOf(c.values[1])))
}

// checkTooSlow refuses the advice to speed up if the message's own rates say that the group is catching up, and it does so
// on each partition.
func (c *claim) checkTooSlow() error {
	stated := readsFaster.FindStringSubmatch(c.text.Why)
	gains := func(r trueRates) bool { return r.read > rateSlack*r.written }
	if stated == nil || !gains(trueRates{Number(stated[1]), Number(stated[2])}) {
		return nil
	}
	for _, i := range c.partitions() {
		if !c.anyPeriod([]int{i}, c.cluster.Poll, 10*sim.Minute, gains) {
			return nil
		}
	}
	return errors.New("it is catching up")
}

func (c *claim) checkSurge() error {
	agrees := func(r trueRates) bool { return WithinFactor(rateSlack, r.written, Number(c.values[0])) }
	if !c.anyPeriod(c.own(), c.cluster.Poll, longestPeriod, agrees) {
		return errors.New("no period had that rate")
	}
	return nil
}

// checkTimeBought compares the stated time with that in which the backlog on the busiest partition grows by the raise, in a
// period with the traffic that the message states.
func (c *claim) checkTimeBought() error {
	present := c.consumer.Topic.Partitions[0].Log.Settings().RetentionBytes
	added := float64(c.text.Raise.Size-present) / sim.RecordBytes
	stated, traffic := Seconds(lengthOf(c.values[1])), Number(surgedTo.FindStringSubmatch(c.text.Why)[1])
	agrees := func(r trueRates) bool {
		bought := added / max(0, r.written-r.read)
		isPresentRate := r.written >= traffic/float64(len(c.own()))/rateSlack
		return isPresentRate && bought >= stated/rateSlack && (c.values[0] == "at least" || bought <= 2*stated)
	}
	if !c.anyPeriod([]int{0}, c.cluster.Poll, longestPeriod, agrees) {
		return errors.New("it does not at the stated traffic")
	}
	return nil
}

// checkBothBind refuses a raise of both limits, unless a lag or a whole log of the topic takes up comparable shares of them.
func (c *claim) checkBothBind() error {
	areComparable := func(age, size float64) bool {
		const factor = 8 // A raise triples a limit, and stays while it is half of what is needed.
		return age > 0 && WithinFactor(factor, age, size)
	}
	topic := c.consumer.Topic
	for i, p := range topic.Partitions {
		lagFits := func(other *sim.Consumer) bool {
			return other.Topic == topic && areComparable(c.cluster.RetentionUsed(other, i))
		}
		if areComparable(c.cluster.RetentionUsedFrom(p, p.Log.Start())) || slices.ContainsFunc(c.cluster.Consumers, lagFits) {
			return nil
		}
	}
	return errors.New("only one of the limits binds")
}

// checkUsed allows for the uncertainty of a timestamp between two lookups.
func (c *claim) checkUsed() error {
	if c.consumer.Checkpoints && c.consumer.Missed > 0 {
		return nil // The lag may be that of a tool's commit, which the job has ignored or overwritten.
	}
	slack := 0.03
	if strings.Contains(c.text.What, "estimated from offsets") {
		slack = 0.15 // The unread records may be smaller than the others.
	}
	used, stated := 0.0, Number(c.values[1])/100
	for i := range c.facts.Partitions { // A required group must also read those that its consumer ignores.
		age, size := c.cluster.RetentionUsed(c.consumer, i)
		used = max(used, age, size)
	}
	if c.values[0] == "nearly" {
		stated *= 0.9
	}
	if used < stated-slack {
		return fmt.Errorf("its lag has used %.0f%%", 100*used)
	}
	return nil
}

// checkCount compares a stated number of records with the truth. An estimate has two digits, and may be off by the
// traffic of two polls, because the exporter does not see where a jump of an offset began and ended.
func (c *claim) checkCount(truth model.Offset) error {
	isEstimate, stated := c.values[0] != "", Number(c.values[1])
	agrees := func(r trueRates) bool {
		return math.Abs(stated-float64(truth)) <= 0.05*float64(truth)+2*Seconds(c.cluster.Poll)*max(r.read, r.written)
	}
	if stated == float64(truth) || isEstimate && c.anyPeriod(c.own(), c.cluster.Poll, longestPeriod, agrees) {
		return nil
	}
	return fmt.Errorf("there were %d", truth)
}

func (c *claim) checkDeleted() error {
	if len(c.own()) < len(c.facts.Partitions) {
		return nil // The simulation does not count what nobody reads.
	}
	// A message leaves out the losses that are long past.
	total := c.deleted[len(c.deleted)-1]
	if isUpperBound := c.values[0] == "up to "; isUpperBound && Number(c.values[1]) >= float64(total) {
		return nil
	}
	if slices.ContainsFunc(c.deleted, func(earlier model.Offset) bool { return c.checkCount(total-earlier) == nil }) {
		return nil
	}
	// A skip that no commit follows looks like a hung member, so its records count as missed once they are deleted.
	// So do those of a skip while no exporter ran.
	if (c.hasSkipWithoutCommit() || len(c.firstPolls) > 1) && c.checkCount(RecordsGone(c.consumer)) == nil {
		return nil
	}
	// No poll counts what a topic gets before it is deleted during a downtime of the exporter, and the message says so.
	if mayLackRecords := len(c.firstPolls) > 1 && strings.Contains(c.text.What+c.text.Why, "after the exporter's last poll"); mayLackRecords && Number(c.values[1]) <= float64(total) {
		return nil
	}
	if stated := model.Offset(Number(c.values[1])); total-c.deletedInDoubt() <= stated && stated <= total {
		return nil
	}
	return c.checkCount(total)
}

// deletedInDoubt counts the deleted offsets that are only listed as perhaps missed: those of a partition on which the group had
// never committed, and a few on a quiet one, which may be transaction markers.
func (c *claim) deletedInDoubt() (offsets model.Offset) {
	for i, p := range c.consumer.Topic.Partitions {
		lacksCommit := !c.consumer.HasOffset(i) && !c.consumer.HasExpired(i)
		switch {
		case lacksCommit:
			offsets += p.Log.Start()
		case p.Quiet:
			offsets += FewOffsets
		default:
			offsets += c.facts.Partitions[i].deletedWithoutCommit
		}
	}
	return offsets
}

func (c *claim) hasSkipWithoutCommit() bool {
	for _, skip := range c.consumer.Skipped {
		if skip.FirstCommit == 0 {
			return true
		}
	}
	return false
}

// skipped counts the records of the consumer's last skips that a commit shows, and those that it has passed up to that commit.
// Both are 0 if Kafka has deleted all those records, because a message is then about a later jump.
func (c *claim) skipped() (skipped, passed model.Offset) {
	isAnyLeft := false
	for partition, skip := range c.consumer.Skipped {
		isAnyLeft = isAnyLeft || skip.To > c.consumer.Topic.Partitions[partition].Log.Start()
		if skip.FirstCommit != 0 || c.consumer.HasOffset(partition) && c.consumer.CommittedOffset(partition) >= skip.To {
			skipped += skip.To - skip.Jumped
			passed += max(skip.To, skip.FirstCommit) - skip.Jumped
		}
	}
	if !isAnyLeft {
		return 0, 0
	}
	return skipped, passed
}

// checkSkipped requires the number that the consumer has passed up to its first commit, because it has read or skipped each.
func (c *claim) checkSkipped() error {
	skipped, passed := c.skipped()
	if skipped == 0 {
		return nil
	}
	return c.checkCount(passed)
}

// checkSkippedAtMost requires that a bound covers the skipped records that are still in the log, and no more than one jump.
func (c *claim) checkSkippedAtMost() error {
	var readable model.Offset
	for partition, skip := range c.consumer.Skipped {
		if c.consumer.CommittedOffset(partition) >= skip.To && skip.FirstCommit != 0 {
			readable += max(0, skip.To-max(skip.Jumped, c.consumer.Topic.Partitions[partition].Log.Start())-mayBeMarkers)
		}
	}
	var jumped model.Offset
	for _, p := range c.facts.Partitions {
		jumped += p.largestStep + mayBeMarkers
	}
	if Number(c.values[0]) > float64(jumped) {
		return fmt.Errorf("its commits have passed only %d at once", jumped)
	}
	if Number(c.values[0]) < float64(readable) {
		return fmt.Errorf("there were over %d", readable)
	}
	return nil
}

// checkSkipsAtStart compares the stated number with the unread records that are still in the log, on the partitions without an
// offset. The exporter cannot know whether a group reads a partition on which it has never committed.
func (c *claim) checkSkipsAtStart() error {
	var least, most float64
	for i, p := range c.consumer.Topic.Partitions {
		if c.consumer.HasOffset(i) {
			continue
		}
		from := p.Log.Start()
		if c.consumer.HasExpired(i) {
			least += float64(p.Log.End() - max(from, c.consumer.Offsets[i]))
			from = c.consumer.FirstUnread(i) // A member that has not committed yet has skipped them already.
		}
		most += float64(p.Log.End() - from)
	}
	if stated := Number(c.values[0]); stated < least/rateSlack-float64(mayBeMarkers) || stated > most*rateSlack+float64(mayBeMarkers) {
		return fmt.Errorf("it would skip between %.0f and %.0f", least, most)
	}
	return nil
}

// checkWaited accepts any shorter wait than the true one.
func (c *claim) checkWaited() error {
	if waited := LongestWait(c.cluster, c.consumer); waited < lengthOf(c.values[0]) {
		return fmt.Errorf("it has waited for %s", Clock(waited))
	}
	return nil
}

func (c *claim) checkLowered() error {
	changedAt := c.consumer.Topic.Config().At
	if stated := instant(c.values[1]); stated < changedAt.Add(-sim.Minute) || stated > c.seenBy(changedAt.Add(c.cluster.Configs)) {
		return fmt.Errorf("the config last changed at %s", minuteText(changedAt))
	}
	return nil
}

package stack_test

import (
	"math"
	"slices"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/fakebroker"
)

// The truths in this file follow from the scripts of the scenes and from what the broker did.

const (
	red    = "red"
	orange = "orange"
	green  = "green"

	nextLoss = "Least time left"
)

var (
	unknown    = absent("unknown")
	atAnyTime  = mapped(0, "at any time")
	ordersRate = near(plainNumber, 2.0/60, 0.2/60)
)

func (s *scenes) cases() []panelCase {
	return slices.Concat(s.incident.overviewCases(), s.incident.groupCases(), s.incident.healthCases(), s.outage.cases(), s.recovery.cases(), crowdCases())
}

// These describe the first partition of orders and its group analytics at the last poll of the incident.
const (
	ordersEnd       = float64((incidentHistory + incidentLength) / time.Minute)
	analyticsAge    = 5 * time.Hour // of its next record: it lagged by 4 h 15 min, and stopped 45 minutes ago
	analyticsLag    = float64(analyticsAge / time.Minute)
	analyticsOffset = ordersEnd - analyticsLag + 1
	analyticsUnread = 2*analyticsLag - 15 // The other partition lags 15 minutes less.
	analyticsUsed   = float64(analyticsAge) / float64(ordersRetention)
	// The offsets that the other two groups had committed when they stopped, and the log start of mails.
	exportsOffset, reportsOffset, mailsStart = 26, 66, 120
	// The floor may be a segment and a retention check away from the loss.
	forecastSpread = 11 * time.Minute
)

// nextDeletion returns the first deletion on that partition after now.
func (in *incident) nextDeletion() fakebroker.Change {
	return in.deletions[slices.IndexFunc(in.deletions, func(c fakebroker.Change) bool { return c.At > model.InstantOf(in.now) })]
}

func (in *incident) logStart() float64 { return float64(in.nextDeletion().From) }

// left is the time until the next record of analytics is as old as retention.ms. The record arrived before the exporters'
// first poll, so no deletion has confirmed its segment.
func (in *incident) left() time.Duration {
	written := in.began.Add(time.Duration(analyticsOffset)*time.Minute - incidentHistory)
	return written.Add(ordersRetention).Sub(in.now)
}

func (in *incident) notAfterLoss() truth {
	return during(in.analyticsLoses.Add(-forecastSpread), in.analyticsLoses)
}

func (in *incident) overviewCases() []panelCase {
	atEitherDetail := []want{
		{"Critical", "", exactly(2).in(red)},   // exports and reports
		{"Warning", "", exactly(1).in(orange)}, // analytics
		{nextLoss, "", atAnyTime},              // The first record of orders is older than retention.ms, and exports has not read it.
		{"Without a forecast", "", exactly(0).in(green)},
		{"Groups", "exports orders: Severity", mapped(3.5, "records lost").in(red)},
		{"Groups", "analytics orders: Cause", labeled("stalled")},
		{"Groups", "analytics orders: Owner", labeled("data")},
		{"Groups", "analytics orders: Time left", lasts(in.left())},
		{"Groups", "analytics orders: Behind by", lasts(analyticsAge)},
		{"Groups", "analytics orders: Unread", near(plainNumber, analyticsUnread, 2)},
		{"Groups", "analytics orders: Retention used", near(percentage, analyticsUsed, 0.005)},
		{"Groups", "billing orders: Severity", mapped(0, "no alert")},
		{"Groups", "billing orders: Time left", infinite("no deadline")},
		{"Groups", "billing orders: Behind by", near(duration, 0, 0)},
		{"Behind by", "analytics / orders", lasts(analyticsAge)},
		{"Unread offsets", "analytics / orders", near(plainNumber, analyticsUnread, 4)},
		{"Retention used", "analytics / orders", near(percentage, analyticsUsed, 0.01)},
		{"Records written per second", "orders", ordersRate},
		{"Records lost", "reports / mails", exactly(0).withBars(mailsStart - reportsOffset)},
		{"Topics", "clicks: Retention", near(duration, 23*3600, 2400)},
		{"Topics", "metrics: Retention", near(duration, 48*3600, 5000)},
		{"Topics", "mails: Retention", lasts(168 * time.Hour)},
		{"Topics", "ledger: Retention", infinite("unlimited")},
		{"Topics", "ledger: Size", near(byteSize, ordersEnd*batchBytes, 11*batchBytes)},
		{"Topics", "orders: Written/s", ordersRate},
		{"Volumes", "0: Full in", infinite("never").in(green)},
	}
	// The broker has just passed exports for the first time, and the exporter has not seen that yet.
	first := in.deletions[slices.IndexFunc(in.deletions, func(c fakebroker.Change) bool { return c.To > exportsOffset })]
	due := time.UnixMilli(int64(first.At)).Add(12 * time.Second)
	return []panelCase{
		{name: "overview on the summary", visit: visit{overviewUID, "var-job=summary", in.now}, wants: atEitherDetail},
		{name: "overview", visit: visit{overviewUID, "var-job=full", in.now}, wants: atEitherDetail},
		{name: "an extension", visit: visit{overviewUID, "var-kafka_cluster=main", in.now}, wants: []want{
			{"Extensions", "orders: Ends in", lasts(48*time.Hour - incidentLength)},
			{"Extensions", "orders: Extra", near(byteSize, 3<<20, 0)},
			{"Extensions", "orders: Original time", lasts(2 * time.Hour)},
		}},
		{name: "a loss is due now", visit: visit{overviewUID, "var-job=summary&var-group=exports", due}, wants: []want{
			{"Groups", "exports orders: Time left", atAnyTime},
			{nextLoss, "", atAnyTime},
		}},
		{name: "an owner sees only its groups", visit: visit{overviewUID, "var-job=summary&var-owner=data", in.now}, wants: []want{
			{"Critical", "", exactly(0).in(green)},
			{nextLoss, "", lasts(in.left())},
		}, only: map[string][]string{"Behind by": {"analytics / orders main"}}},
		{name: "a healthy group is green", visit: visit{overviewUID, "var-job=full&var-group=billing", in.now}, wants: allClear()},
		{name: "a cluster that is not reached could hide a loss", visit: visit{overviewUID, "var-group=billing", in.now}, wants: allUnknown()},
	}
}

func allClear() []want {
	zero := exactly(0).in(green)
	return []want{{"Critical", "", zero}, {"Warning", "", zero}, {nextLoss, "", infinite("no deadline")}, {"Without a forecast", "", zero}}
}

func allUnknown() []want {
	return []want{{"Critical", "", unknown}, {"Warning", "", unknown}, {nextLoss, "", unknown}, {"Without a forecast", "", unknown}}
}

func (in *incident) groupCases() []panelCase {
	atEitherDetail := []want{
		{"Topics", "orders: Severity", mapped(2, "warning").in(orange)},
		{"Topics", "orders: Cause", labeled("stalled")},
		{"Topics", "orders: Time left", lasts(in.left())},
		{"Topics", "orders: Lost", exactly(0)},
		{"What to do", "orders: Message", labeled("It has stalled, and may lose records of this topic.")},
		{"Behind by", "orders", lasts(analyticsAge)},
		{"Unread offsets", "orders", near(plainNumber, analyticsUnread, 4)},
		{"Read and written per second", "read: orders", exactly(0)},
		{"Read and written per second", "written: orders", ordersRate},
		{"Retention used", "orders", near(percentage, analyticsUsed, 0.01)},
		{"Time left", "orders", lasts(in.left())},
	}
	return []panelCase{
		{name: "group on the summary", visit: visit{groupUID, "var-job=summary&var-group=analytics", in.now}, wants: atEitherDetail},
		{name: "a released link to a pair", visit: visit{groupUID, "var-job=full&var-group=analytics&var-topic=orders&var-partition=0", in.now}, wants: slices.Concat(atEitherDetail, []want{
			{"Partitions", "orders 0: Estimated loss in", lasts(in.analyticsLoses.Sub(in.now)).in(red)},
			{"Partitions", "orders 0: Earliest deletion", in.notAfterLoss()},
			{"Partitions", "orders 0: Committed offset", exactly(analyticsOffset)},
			{"Partitions", "orders 0: Unread", near(plainNumber, analyticsLag, 1)},
		})},
		{name: "a group without an alert", visit: visit{groupUID, "var-job=summary&var-group=billing", in.now}, wants: []want{
			{"What to do", "orders: Message", labeled("The group has no alert on this topic.")},
			{"Behind by", "orders", lasts(0)},
		}},
		{name: "a group below the log start", visit: visit{groupUID, "var-job=summary&var-group=exports", in.now}, wants: []want{
			{"Topics", "orders: Time left", atAnyTime},
			{"Topics", "orders: Lost", exactly(in.logStart() - exportsOffset).in(red)},
			{"What to do", "orders: Message", labeled("It has lost records of this topic, and may lose more.")},
		}},
	}
}

func (in *incident) healthCases() []panelCase {
	positive := func(k kind) truth { return between(k, math.SmallestNonzeroFloat64, math.MaxFloat64) }
	// A poll takes no virtual time, so it falls into the first bucket of the histogram.
	const firstBucket = 0.01
	exporters := []string{"full main", "stateful-a edge", "stateful-b edge", "stateless-a edge", "stateless-b edge", "summary main", "unreachable-a unreachable"}
	return []panelCase{
		{name: "health", visit: visit{healthUID, "var-job=full", in.now}, wants: []want{
			{"Last poll", "", near(duration, 1, 0).in(green)},
			{"Failing brokers", "", exactly(0).in(green)},
			{"Version", "", labeled(sceneVersion)},
			{"Poll duration", "median", between(duration, 0, firstBucket)},
			{"Polls and incomplete stages", "polls full", near(perSecond, 1.0/30, 0.001)},
			{"Missing forecasts, by reason", "stale", exactly(0)},
			{"Time since last broker response", "broker 0", between(duration, 0, 30)},
			{"Requests to brokers", "OffsetFetch", near(perSecond, 1.0/30, 0.001)},
			{"Forecasts scored", "", between(plainNumber, 1, 2*float64(len(in.deletions)))},
			{"Interval coverage", "", between(percentage, 0.9, 1)},
			{"Early deletions", "records_deleted", exactly(1).withName()}, // of reports
			{"Early deletions", "unexplained", exactly(0).withName()},
			{"Error", "median", between(duration, 0, 300).withName()},
			{"Error", "p90", between(duration, 0, 300).withName()},
			{"CPU", "full", between(percentage, 0, 1)},
			{"Memory", "full", positive(byteSize)},
			{"Goroutines", "full", positive(plainNumber)},
		}, only: map[string][]string{"Early deletions": {"records_deleted", "unexplained"}}},
		{name: "health of all has only the exporters", visit: visit{healthUID, "", in.now}, wants: []want{
			{"Scraped", "up", exactly(5).withName()},
			{"Scraped", "down", exactly(0).withName()},
			{"Connected to Kafka", "connected", exactly(4).withName()},
			{"Connected to Kafka", "not connected", exactly(1).in(red).withName()},
			{"Groups", "watched", exactly(7 + 4).withName()}, // of the incident and of the outage
			{"Last poll", "", unknown},
			{"Failing brokers", "", unknown},
		}, only: map[string][]string{"CPU": exporters, "Memory": exporters, "Goroutines": exporters}},
	}
}

func (out *outage) cases() []panelCase {
	const stateful = "var-job=stateful"
	deleted := time.UnixMilli(int64(out.deleted.At))
	// Prometheus has no marker for the end of a recorded series, so it serves the last sample for five minutes.
	down, end := out.began.Add(podsReturn-incidentScrape), out.began.Add(outageLength+5*time.Second)
	losses := []want{
		{"Records lost", "archiver / events", exactly(0).withBars(segmentRecords)},
		{"Records lost", "importer / jobs", exactly(0).withBars(firstTruncated, secondTruncated)},
	}
	expiry := out.began.Add(groupsStop + offsetsRetention)
	return []panelCase{
		{name: "a missing forecast could hide a loss", visit: visit{overviewUID, stateful, out.began.Add(time.Minute)}, wants: []want{
			{"Critical", "", unknown},
			{"Without a forecast", "", between(plainNumber, 1, 3).in(orange)}, // A rate takes several polls.
		}},
		{name: "of two groups near a loss, one must read", visit: visit{overviewUID, stateful + "&var-topic=events", deleted.Add(-time.Minute)}, wants: []want{
			{"Critical", "", exactly(1).in(red)},
			{"Groups", "archiver events: Severity", mapped(3, "critical").in(red)},
			{"Groups", "retired events: Time left", mapped(-1, "not required")},
		}, only: map[string][]string{"Behind by": {"archiver / events edge"}}},
		{name: "a group that need not read is not counted", visit: visit{overviewUID, stateful + "&var-group=retired", end}, wants: allClear()},
		{name: "losses are counted across a new pod", visit: visit{overviewUID, stateful, end}, wants: losses},
		{name: "replicas double no figure", visit: visit{overviewUID, stateful + "&var-job=stateless", end}, wants: slices.Concat(losses, []want{
			{"Critical", "", exactly(3).in(red)},
			{"Groups", "worker jobs: Unread", near(plainNumber, (outageLength - groupsStop).Minutes(), 1)},
			{"Topics", "jobs: Written/s", near(plainNumber, 1.0/60, 0.1/60)},
		})},
		{name: "a pod without state repeats no loss", visit: visit{overviewUID, "var-job=stateless&var-group=archiver", end}, wants: losses[:1]},
		{name: "offsets expire before records", visit: visit{overviewUID, stateful + "&var-group=worker", end}, wants: []want{
			{nextLoss, "", lasts(expiry.Sub(end))},
			{"Groups", "worker jobs: Time left", lasts(expiry.Sub(end))},
		}},
		{name: "overview while the exporter is down", visit: visit{overviewUID, stateful + "&var-group=worker", down}, wants: append(allUnknown(), want{"Groups", "", unknown})},
		{name: "group while the exporter is down", visit: visit{groupUID, stateful + "&var-group=worker", down}, wants: []want{{"Topics", "", unknown}, {"What to do", "", unknown}}},
		{name: "health while the exporter is down", visit: visit{healthUID, stateful, down}, wants: []want{
			{"Scraped", "up", exactly(0).withName()},
			{"Scraped", "down", exactly(1).in(red).withName()},
			{"Last poll", "", unknown},
			{"Failing brokers", "", unknown},
			{"Version", "", labeled("unknown")},
		}},
		{name: "an exporter that never reached Kafka", visit: visit{overviewUID, "var-job=unreachable", end}, wants: allUnknown()},
	}
}

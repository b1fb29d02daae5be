package stack_test

import (
	"math"
	"slices"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/fakebroker"
)

// The truths in this file follow from the scripts of the scenes and from what the broker did.

const (
	red    = "red"
	orange = "orange"
	green  = "green"
	noLoss = "no loss predicted"
)

var unknown = absent("unknown")

func (s *scenes) cases() []panelCase {
	return slices.Concat(s.incident.overviewCases(), s.incident.groupCases(), s.incident.healthCases(), s.outage.cases())
}

// These describe the first partition of orders and its group analytics at the last poll of the incident.
const (
	ordersEnd       = float64((incidentHistory + incidentLength) / time.Minute)
	analyticsAge    = 5 * time.Hour // of its next record: it lagged by 4 h 15 min, and stopped 45 minutes ago
	analyticsLag    = float64(analyticsAge / time.Minute)
	analyticsOffset = ordersEnd - analyticsLag + 1
	analyticsUsed   = float64(analyticsAge) / float64(6*time.Hour)
	// The offsets that the other two groups had committed when they stopped, and the log start of mails.
	exportsOffset, reportsOffset, mailsStart = 26, 66, 120
	// The floor and the prediction interval may be a segment and a retention check away from the loss.
	forecastSpread = 11 * time.Minute
)

// nextDeletion returns the first deletion on that partition after now.
func (in *incident) nextDeletion() fakebroker.Change {
	return in.deletions[slices.IndexFunc(in.deletions, func(c fakebroker.Change) bool { return c.At > model.InstantOf(in.now) })]
}

func (in *incident) logStart() float64 { return float64(in.nextDeletion().From) }

func (in *incident) left() time.Duration { return in.analyticsLoses.Sub(in.now) }

func (in *incident) notBeforeLoss() truth {
	return during(in.analyticsLoses.Add(-incidentScrape), in.analyticsLoses.Add(forecastSpread))
}

func (in *incident) notAfterLoss() truth {
	return during(in.analyticsLoses.Add(-forecastSpread), in.analyticsLoses)
}

func (in *incident) overviewCases() []panelCase {
	exportsLost, reportsLost := in.logStart()-exportsOffset, float64(mailsStart-reportsOffset)
	atEitherDetail := func(analytics, billing string) []want {
		return []want{
			{"Groups at risk", "exports orders: Severity", mapped(3, "critical").in(red)},
			{"Groups at risk", "exports orders: Risk", labeled("next_deletion")},
			{"Groups at risk", "analytics orders: Time left", lasts(in.left())},
			{"Next loss", "", lasts(in.exportsLoses.Sub(in.now)).in(red)},
			{"Lost", "", exactly(2).in(red)},                 // exports and reports
			{"Loss within a day", "", exactly(2).in(orange)}, // exports and analytics
			{"Half used", "", exactly(1).in(orange)},         // analytics
			{"Records lost in the range", "", exactly(exportsLost + reportsLost).in(red)},
			{"Without a forecast", "", exactly(0).in(green)},
			{"Forecasts", analytics + ": State", labeled("stalled")},
			{"Forecasts", analytics + ": Time left", lasts(in.left()).in(red)},
			{"Forecasts", analytics + ": Loss", at(in.analyticsLoses)},
			{"Forecasts", analytics + ": Latest", in.notBeforeLoss()},
			{"Forecasts", analytics + ": If stopped", lasts(in.left()).in(red)},
			{"Forecasts", analytics + ": Floor", in.notAfterLoss()},
			{"Forecasts", analytics + ": Retention used", near(percentage, analyticsUsed, 0.005).in(orange)},
			{"Forecasts", billing + ": Time left", infinite(noLoss).in(green)},
			{"Forecasts", billing + ": Loss", infinite("none")},
			{"Time left by group", "billing", infinite(noLoss).in(green)},
			{"Time left by group", "exports", lasts(0).in(red)},
			{"Retention used", "analytics / orders", near(percentage, analyticsUsed, 0.01)},
			{"Time left if stopped", "analytics", lasts(in.left())},
			{"Records lost", "reports / mails", exactly(0).withBars(reportsLost)},
			{"Pairs by state", "lost", exactly(2)},
			{"Findings", "orders: Finding", labeled("retention_short")},
			{"Effective retention", "clicks: Retention", near(duration, 23*3600, 2400)},
			{"Effective retention", "clicks: retention.ms", lasts(72 * time.Hour)},
			{"Effective retention", "clicks: retention.bytes", near(byteSize, 23*60*batchBytes, 0)},
			{"Effective retention", "ledger: Retention", infinite("unlimited")},
			{"Volumes", "0: Full in", infinite("never").in(green)},
		}
	}
	end := in.began.Add(48 * time.Hour)
	// The broker has just passed exports for the first time, and the exporter has not seen that yet.
	first := in.deletions[slices.IndexFunc(in.deletions, func(c fakebroker.Change) bool { return c.To > exportsOffset })]
	due := time.UnixMilli(int64(first.At)).Add(12 * time.Second)
	return []panelCase{
		{name: "overview on the summary", visit: visit{overviewUID, "var-job=summary", in.now}, wants: atEitherDetail("analytics orders", "billing orders")},
		{name: "an extension", visit: visit{overviewUID, "var-kafka_cluster=main", in.now}, wants: []want{
			{"Extensions", "orders: End", at(end)},
			{"Extensions", "orders: Ends in", lasts(end.Sub(in.now))},
			{"Extensions", "orders: Extra", near(byteSize, 3<<20, 0)},
			{"Extensions", "orders: Original time", lasts(2 * time.Hour)},
		}},
		{name: "a loss is due now", visit: visit{overviewUID, "var-job=summary&var-group=exports", due}, wants: []want{
			{"Groups at risk", "exports orders: Severity", mapped(3, "critical").in(red)},
			{"Next loss", "", near(duration, 0, 0).in(red)},
			{"Loss within a day", "", exactly(1).in(orange)},
		}},
		{name: "overview", visit: visit{overviewUID, "var-job=full", in.now}, wants: append(atEitherDetail("analytics orders 0", "billing orders 0"),
			want{"Forecasts", "analytics orders 0: Lag", near(plainNumber, analyticsLag, 1)},
			want{"Prediction intervals", "analytics orders 0: Earliest", in.notAfterLoss()},
			want{"Prediction intervals", "analytics orders 0: Loss", at(in.analyticsLoses)},
			want{"Prediction intervals", "analytics orders 0: Latest", in.notBeforeLoss()},
			want{"Topic configs", "orders: Policy", labeled("delete")},
		)},
		{name: "a healthy group is green", visit: visit{overviewUID, "var-job=full&var-group=billing", in.now}, wants: append(counts(exactly(0).in(green)),
			want{"Next loss", "", infinite(noLoss).in(green)},
			want{"Groups at risk", "", absent("none reported")},
		)},
		{name: "a cluster that is not reached could hide a loss", visit: visit{overviewUID, "var-group=billing", in.now}, wants: append(counts(unknown),
			want{"Next loss", "", unknown},
		)},
	}
}

// counts expects the same of each count of the overview.
func counts(all truth) []want {
	return []want{{"Lost", "", all}, {"Loss within a day", "", all}, {"Half used", "", all}, {"Records lost in the range", "", all}}
}

func (in *incident) groupCases() []panelCase {
	const analytics = "var-group=analytics&var-topic=orders"
	next, size := in.nextDeletion(), float64(model.TotalSize(in.segments))
	oldestAge := time.Duration(ordersEnd-in.logStart()) * time.Minute
	atEitherDetail := []want{
		{"State", "", labeled("stalled")},
		{"Time left", "at current rate", lasts(in.left()).in(red).withName()},
		{"Time left", "if stopped", lasts(in.left()).in(red).withName()},
		{"Loss time", "estimate", at(in.analyticsLoses).withName()},
		{"Loss time", "latest", in.notBeforeLoss().withName()},
		{"Safe until (floor)", "", in.notAfterLoss()},
		{"Retention used", "", near(percentage, analyticsUsed, 0.005).in(orange)},
		{"Lost so far", "", exactly(0)},
		{"Offsets expire in", "", lasts(7*24*time.Hour - 45*time.Minute).in(green)},
		{"Time until a loss", "forecast: estimate", lasts(0)},
		{"Time lag and retention", "retention", lasts(6 * time.Hour)},
		{"State over time", "stalled", exactly(1).in("blue")},
		{"Forecasts scored", "", between(plainNumber, 1, 2*float64(len(in.deletions)))},
		{"Interval coverage", "", between(percentage, 0.9, 1)},
		{"Floor violations", "records_deleted", exactly(1).withName()}, // of reports
		{"Floor violations", "unexplained", exactly(0).withName()},
		{"Error", "median", between(duration, 0, 300).withName()},
		{"Error", "p90", between(duration, 0, 300).withName()},
	}
	// The last point of a chart is up to five minutes after the last sample, because the range ends in the future.
	const lookback = 6 * time.Minute
	return []panelCase{
		{name: "group on the summary", visit: visit{groupUID, "var-job=summary&" + analytics, in.now}, wants: slices.Concat(atEitherDetail, []want{
			{"Lag", "", near(plainNumber, 2*analyticsLag-15, 2)}, // The other partition lags 15 minutes less.
			{"Next deletion", "", absent("see the status page")},
			{"Exposed to failover", "", absent("none known")},
		})},
		{name: "group", visit: visit{groupUID, "var-job=full&var-partition=0&" + analytics, in.now}, wants: slices.Concat(atEitherDetail, []want{
			{"Lag", "", near(plainNumber, analyticsLag, 1)},
			{"Lag over time", "lag", near(plainNumber, analyticsLag, 1)},
			{"Time lag and retention", "next unread record", near(duration, analyticsAge.Seconds(), lookback.Seconds())},
			{"Partitions", "0: Loss", at(in.analyticsLoses)},
			{"Partitions", "1: Time left", lasts(in.left() + 15*time.Minute).in(red)},
			{"Partitions", "1: Lag", near(plainNumber, analyticsLag-15, 1)},
			{"Log start, committed offset and end", "log start", exactly(in.logStart())},
			{"Log start, committed offset and end", "committed", exactly(analyticsOffset)},
			{"Log start, committed offset and end", "end", exactly(ordersEnd)},
			{"Log start, committed offset and end", "forecast: log start", near(plainNumber, analyticsOffset, 2)},
			{"Log start, committed offset and end", "forecast: end", near(plainNumber, ordersEnd+12*60, 60)},
			{"Next deletion", "", lasts(time.UnixMilli(int64(next.At)).Sub(in.now))},
			{"Oldest record", "", lasts(oldestAge)},
			{"Exposed to failover", "", exactly(0).in(green)},
			{"Earliest loss time", "", in.notAfterLoss()},
			{"Log size and retention.bytes", "log", near(byteSize, size, 5*batchBytes)}, // Sizes are not read at every poll.
			{"Log size and retention.bytes", "retention.bytes", near(byteSize, 1e9, 0)},
			{"Prediction interval", "estimate", near(duration, in.left().Seconds(), lookback.Seconds())},
		})},
		{name: "a group below the log start", visit: visit{groupUID, "var-job=summary&var-group=exports&var-topic=orders", in.now}, wants: []want{
			{"State", "", labeled("lost")},
			{"State over time", "lost", exactly(1).in("blue")},
			{"Time left", "at current rate", lasts(0).in(red)},
			{"Lost so far", "", exactly(in.logStart() - exportsOffset).in(red)},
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
			{"Pairs without a forecast, by reason", "stale", exactly(0)},
			{"Time since last broker response", "broker 0", between(duration, 0, 30)},
			{"Requests to brokers", "OffsetFetch", near(perSecond, 1.0/30, 0.001)},
			{"CPU", "full", between(percentage, 0, 1)},
			{"Memory", "full", positive(byteSize)},
			{"Goroutines", "full", positive(plainNumber)},
		}},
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
	expiry := out.began.Add(groupsStop + offsetsRetention)
	return []panelCase{
		{name: "a missing forecast could hide a loss", visit: visit{overviewUID, stateful, out.began.Add(time.Minute)}, wants: []want{
			{"Lost", "", unknown},
			{"Without a forecast", "", between(plainNumber, 2, 4).in(orange)}, // A rate takes several polls.
		}},
		{name: "of two groups near a loss, one must read", visit: visit{overviewUID, stateful + "&var-topic=events", deleted.Add(-time.Minute)}, wants: []want{
			{"Groups at risk", "archiver events: Severity", mapped(3, "critical").in(red)},
			{"Loss within a day", "", exactly(1).in(orange)},
			{"Half used", "", exactly(1).in(orange)},
		}},
		{name: "one deletion is one bar", visit: visit{overviewUID, stateful, deleted.Add(7 * time.Minute)}, wants: []want{
			{"Lost", "", exactly(1).in(red)},
			{"Pairs by state", "lost", exactly(1)},
			{"Records lost in the range", "", exactly(segmentRecords).in(red)},
			{"Records lost", "archiver / events", exactly(0).withBars(segmentRecords)},
		}},
		{name: "a group that need not read is not counted", visit: visit{overviewUID, stateful + "&var-group=retired", end}, wants: counts(exactly(0).in(green))},
		{name: "losses are counted across a new pod", visit: visit{overviewUID, stateful, end}, wants: []want{
			{"Records lost in the range", "", exactly(segmentRecords + firstTruncated + secondTruncated).in(red)},
			{"Records lost", "archiver / events", exactly(0).withBars(segmentRecords)},
			{"Records lost", "importer / jobs", exactly(0).withBars(firstTruncated, secondTruncated)},
		}},
		{name: "replicas count a loss once", visit: visit{overviewUID, stateful + "&var-job=stateless", end}, wants: []want{
			{"Records lost in the range", "", exactly(segmentRecords + firstTruncated + secondTruncated).in(red)},
			{"Lost", "", exactly(2).in(red)},
		}},
		{name: "a pod without state repeats no loss", visit: visit{overviewUID, "var-job=stateless&var-group=archiver", end}, wants: []want{
			{"Records lost in the range", "", exactly(segmentRecords).in(red)},
		}},
		{name: "offsets expire before records", visit: visit{overviewUID, stateful + "&var-group=worker", end}, wants: []want{
			{"Groups at risk", "worker jobs: Risk", labeled("offsets_expire")},
			{"Next loss", "", lasts(expiry.Sub(end)).in(red)},
			{"Time left by group", "worker", near(duration, expiry.Sub(end).Seconds(), 600).in(red)}, // A cell spans 10 minutes.
			{"Loss within a day", "", exactly(1).in(orange)},
		}},
		{name: "overview while the exporter is down", visit: visit{overviewUID, stateful + "&var-group=worker", down}, wants: append(counts(unknown),
			want{"Next loss", "", unknown},
			want{"Without a forecast", "", unknown},
			want{"Groups at risk", "", absent("none reported")},
		)},
		{name: "group while the exporter is down", visit: visit{groupUID, stateful + "&var-group=worker&var-topic=jobs&var-partition=0", down}, wants: []want{
			{"State", "", labeled("unknown")},
			{"Time left", "", unknown},
			{"Retention used", "", unknown},
			{"Lost so far", "", unknown},
			{"Offsets expire in", "", unknown},
		}},
		{name: "health while the exporter is down", visit: visit{healthUID, stateful, down}, wants: []want{
			{"Scraped", "up", exactly(0).withName()},
			{"Scraped", "down", exactly(1).in(red).withName()},
			{"Last poll", "", unknown},
			{"Failing brokers", "", unknown},
			{"Version", "", labeled("unknown")},
		}},
		{name: "an exporter that never reached Kafka", visit: visit{overviewUID, "var-job=unreachable", end}, wants: append(counts(unknown),
			want{"Without a forecast", "", unknown},
		)},
	}
}

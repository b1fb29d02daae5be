package stack_test

import (
	"bytes"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/fakebroker"
)

// In the recovery, seven groups page and are cured, among many that stay behind. Each topic gets one record a minute.
//
// The exporter of the job "whole" watches all groups. Two others each watch a half, and are recorded only at the peak and
// at the end: in the job "halves" as two exporters of one cluster, and in the job "clusters" as those of two clusters.
const (
	recoveryHistory = 8 * time.Hour
	recoveryStops   = 5 * time.Minute  // The groups that will page stop.
	recoveryVisit   = 20 * time.Minute // Someone looks at a few old records with a new group.
	recoveryPeak    = 40 * time.Minute // The groups that page are cured after this scrape.
	recoveryLength  = recoveryPeak + time.Hour

	visitor = "try-it"
)

// recoveryStart is a day after the incident and the outage, so that no query sees both.
var recoveryStart = time.Date(2000, 1, 3, 0, 0, 0, 0, time.UTC)

var recoveryRetentions = map[string]time.Duration{"app.logs": 6 * time.Hour, "shop.orders": 48 * time.Hour, "web.clicks": 168 * time.Hour}

// recoveryReader is a group on a topic.
type recoveryReader struct {
	group, topic string
	lag          time.Duration
	fate         fate
}

type fate int

const (
	keepsItsLag fate = iota
	stopsAndIsCured
	neverReads
)

var recoveryReaders = []recoveryReader{
	{"telemetry-archiver", "app.logs", 5*time.Hour + 15*time.Minute, stopsAndIsCured},
	{"logstash", "app.logs", 5*time.Hour + 10*time.Minute, stopsAndIsCured},
	{"warehouse-loader", "app.logs", 5*time.Hour + 5*time.Minute, stopsAndIsCured},
	{"audit-trail", "app.logs", 5 * time.Hour, stopsAndIsCured},
	{"security-scanner", "app.logs", 4*time.Hour + 55*time.Minute, stopsAndIsCured},
	{"error-tracker", "app.logs", 4*time.Hour + 50*time.Minute, stopsAndIsCured},
	{"usage-meter", "app.logs", 4*time.Hour + 45*time.Minute, stopsAndIsCured},
	{"usage-meter", "shop.orders", 0, keepsItsLag},

	{"log-sampler", "app.logs", 3*time.Hour + 30*time.Minute, keepsItsLag}, // This is above half of the retention.
	{"search-indexer", "web.clicks", 2 * time.Hour, keepsItsLag},
	{"search-indexer", "shop.orders", 0, keepsItsLag},
	{"billing", "shop.orders", 90 * time.Minute, keepsItsLag},
	{"recommender", "web.clicks", 80 * time.Minute, keepsItsLag},
	{"fraud-scorer", "shop.orders", 70 * time.Minute, keepsItsLag},
	{"shipping", "shop.orders", 60 * time.Minute, keepsItsLag},
	{"ad-stats", "web.clicks", 50 * time.Minute, keepsItsLag},
	{"mailer", "shop.orders", 40 * time.Minute, keepsItsLag},
	{"inventory", "shop.orders", 30 * time.Minute, keepsItsLag},
	{"sessions", "web.clicks", 20 * time.Minute, keepsItsLag},
	{"catalog", "shop.orders", 10 * time.Minute, keepsItsLag},
	{"refunds", "shop.orders", 0, keepsItsLag},

	{"old-exporter", "app.logs", recoveryHistory, neverReads}, // It is below the log start, so it seems abandoned.
	{"debug", "app.logs", 5 * time.Hour, neverReads},          // The overrides say that it need not read.
}

// recovery is what Prometheus would have scraped.
type recovery struct {
	samples   bytes.Buffer
	peak, end time.Time
	// listed has the groups in the order of the status page of the job "whole", at the peak and at the end.
	listed map[time.Time][]string
}

func recordRecovery(t *testing.T) *recovery {
	r := recovery{listed: map[time.Time][]string{}}
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(recoveryStart))
		cluster, err := fakebroker.Start(t.Context(), fakebroker.Options{CheckTiming: 77 * time.Second, Network: &kfake.VirtualNetwork{}})
		noError(t, err)
		defer func() { noError(t, cluster.Close()) }()
		for topic, retention := range recoveryRetentions {
			noError(t, cluster.CreateTopic(t.Context(), topic, 1, map[string]string{"retention.ms": millis(retention), "segment.ms": millis(5*time.Minute - time.Second)}))
		}
		for ago := recoveryHistory; ago > 0; ago -= time.Minute {
			produceForRecovery(t, cluster, time.Now().Add(-ago))
		}
		commitForRecovery(t, cluster, 0)
		time.Sleep(2 * time.Minute) // The first retention check passes the abandoned group.
		r.play(t, cluster)
	})
	return &r
}

func produceForRecovery(t *testing.T, cluster *fakebroker.Cluster, at time.Time) {
	for topic := range recoveryRetentions {
		_, err := cluster.Produce(t.Context(), topic, 0, fakebroker.Record{Timestamp: model.InstantOf(at)})
		noError(t, err)
	}
}

func commitForRecovery(t *testing.T, cluster *fakebroker.Cluster, elapsed time.Duration) {
	commit := func(group, topic string, lag time.Duration) {
		noError(t, cluster.Commit(t.Context(), group, topic, 0, model.Offset((recoveryHistory+elapsed-lag)/time.Minute)))
	}
	for _, r := range recoveryReaders {
		switch {
		case elapsed == 0 || r.fate == keepsItsLag || r.fate == stopsAndIsCured && elapsed <= recoveryStops:
			commit(r.group, r.topic, r.lag)
		case r.fate == stopsAndIsCured && elapsed > recoveryPeak:
			commit(r.group, r.topic, 0)
		}
	}
}

// visitLogs joins a new group, reads a record that is four hours old, and leaves after a minute.
func visitLogs(t *testing.T, cluster *fakebroker.Cluster) {
	offset := int64((recoveryHistory + recoveryVisit - 4*time.Hour) / time.Minute)
	client, err := kgo.NewClient(append(cluster.ClientOptions(), kgo.ConsumerGroup(visitor), kgo.ConsumeTopics("app.logs"),
		kgo.ConsumeResetOffset(kgo.NewOffset().At(offset)), kgo.DisableAutoCommit())...)
	noError(t, err)
	noError(t, client.PollRecords(t.Context(), 1).Err())
	noError(t, client.CommitUncommittedOffsets(t.Context()))
	time.AfterFunc(time.Minute, client.Close)
}

func (r *recovery) play(t *testing.T, cluster *fakebroker.Cluster) {
	overrides := overridesFile(t, "{group: debug, required: false}, {group: 'billing|fraud-scorer|refunds', owner: payments}, {group: 'log.*', owner: platform}")
	configs := map[string]exporter.Config{}
	for job, groups := range map[string]string{"whole": "", "east": "^[a-m]", "west": "^[n-z]"} {
		config := configOf(cluster, metrics.Summary)
		config.Cluster.GroupInclude, config.Alerts.OverridesFile = regexp.MustCompile(groups), overrides
		configs[job] = config
	}
	exporters := startPods(t, "main", "a", configs)
	defer exporters.stop()
	handlerOf := func(job string) http.Handler { return exporters.handlers[target{job, job + "-a", "main"}] }

	for elapsed := time.Minute; elapsed <= recoveryLength; elapsed += time.Minute {
		produceForRecovery(t, cluster, time.Now())
		commitForRecovery(t, cluster, elapsed)
		if elapsed == recoveryVisit {
			visitLogs(t, cluster)
		}
		time.Sleep(time.Minute)
		target{"whole", "whole", "main"}.scrape(t, &r.samples, handlerOf("whole"))
		if elapsed != recoveryPeak && elapsed != recoveryLength {
			continue
		}
		for _, half := range []string{"east", "west"} {
			target{"halves", half, "main"}.scrape(t, &r.samples, handlerOf(half))
			target{"clusters", "exporter", half}.scrape(t, &r.samples, handlerOf(half))
		}
		r.listed[time.Now()] = listedGroups(handlerOf("whole"))
	}
	times := slices.SortedFunc(maps.Keys(r.listed), time.Time.Compare)
	r.peak, r.end = times[0], times[1]
}

var groupOnList = regexp.MustCompile(`"row" class="c-group"><a [^>]*>([^<]*)`)

// listedGroups returns the groups of the status page from top to bottom, with those that it sets apart.
func listedGroups(handler http.Handler) (groups []string) {
	page := httptest.NewRecorder()
	handler.ServeHTTP(page, httptest.NewRequest(http.MethodGet, "/", nil))
	for _, found := range groupOnList.FindAllStringSubmatch(page.Body.String(), -1) {
		groups = append(groups, found[1])
	}
	return groups
}

func (r *recovery) cases() []panelCase {
	legends := func(readers ...[]recoveryReader) (names []string) {
		for _, reader := range slices.Concat(readers...) {
			names = append(names, fmt.Sprintf("%s / %s main", reader.group, reader.topic))
		}
		return slices.Sorted(slices.Values(names))
	}
	where := func(is func(recoveryReader) bool) []recoveryReader {
		return slices.DeleteFunc(slices.Clone(recoveryReaders), func(r recoveryReader) bool { return !is(r) })
	}
	behindBy := func(least time.Duration) []recoveryReader {
		return where(func(r recoveryReader) bool { return r.fate == keepsItsLag && r.lag >= least })
	}
	paged := where(func(r recoveryReader) bool { return r.fate == stopsAndIsCured })
	visiting := []recoveryReader{{group: visitor, topic: "app.logs"}}
	inEveryChart := func(names []string) map[string][]string {
		return map[string][]string{"Behind by": names, "Unread offsets": names, "Retention used": names}
	}
	cases := []panelCase{
		{
			name: "charts have the first ten rows", visit: visit{overviewUID, "var-job=whole", r.peak},
			only: inEveryChart(legends(paged, visiting, behindBy(2*time.Hour))),
		},
		{
			name: "charts keep the groups that have paged", visit: visit{overviewUID, "var-job=whole", r.end},
			wants: []want{{"Critical", "", exactly(0).in(green)}},
			only:  inEveryChart(legends(paged, visiting, behindBy(30*time.Minute))),
		},
		{
			name: "charts keep only the owner's groups", visit: visit{overviewUID, "var-job=whole&var-owner=platform", r.end},
			only: inEveryChart([]string{"log-sampler / app.logs main", "logstash / app.logs main"}),
		},
	}
	for _, job := range recoveryJobs {
		cases = append(cases, panelCase{name: "the peak in the job " + job, visit: visit{overviewUID, "var-job=" + job, r.peak}, wants: []want{
			{"Critical", "", exactly(float64(len(paged))).in(red)},
			{"Groups", "try-it app.logs: Severity", mapped(2, "warning").in(orange)},
			{"Groups", "debug app.logs: Severity", mapped(0, "no alert")},
			{"Groups", "debug app.logs: Time left", mapped(-1, "not required")},
			{"Groups", "old-exporter app.logs: Cause", labeled("abandoned")},
			{"Groups", "refunds shop.orders: Owner", labeled("payments")},
		}})
	}
	return cases
}

var recoveryJobs = []string{"whole", "halves", "clusters"}

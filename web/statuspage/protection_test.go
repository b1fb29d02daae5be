package statuspage_test

import (
	"fmt"
	"html"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
	"kafka-retention-exporter/web/lag"
	"kafka-retention-exporter/web/statuspage"
)

const (
	polledAt = model.Instant(1_800_000_000_000) // 2027-01-15 08:00:00 UTC
	hour     = model.Millis(3_600_000)

	billingPage = "/group?name=billing"
	billingPair = "/pair?group=billing&topic=orders&partition=0"
	endsIt      = "This ends the extension"
)

// pagesAfter returns a function that fetches a page, some time after a poll. In that poll, billing loses records of
// orders in an hour, and not before half an hour.
func pagesAfter(t *testing.T, poll engine.Result, age model.Millis) (get func(url string) string) {
	t.Helper()
	snapshot := exportertest.HealthyCluster(polledAt)
	snapshot.Secured = poll.Snapshot != nil && poll.Snapshot.Secured
	report := exportertest.SimpleReport(snapshot, polledAt)
	f := &report.Pairs[0]
	f.AtItsRate.At, f.IfStopped.At, f.IfStopped.Floor = model.Known(polledAt.Add(hour)), model.Known(polledAt.Add(hour)), model.Known(polledAt.Add(hour/2))
	f.Log.RetentionMs, f.IfStopped.Rule = model.Known(36*hour-1), model.Known(logs.ByTime)
	result := *exportertest.Result(engine.Input{Snapshot: snapshot}, report)
	result.Protection, result.Raises, result.Undone = poll.Protection, poll.Raises, poll.Undone
	v := new(view.Cache).At(view.NewState(0).After(&result, nil), view.Freshness{Now: polledAt.Add(age), MaxAge: 90_000})
	pages := statuspage.New(statuspage.Config{
		View: func() *view.View { return v }, Now: func() model.Instant { return polledAt.Add(age) },
		Logs: func(string, model.Instant) []forecast.Log { return nil }, Lags: func() *lag.History { return lag.NewHistory(30_000) },
	})
	return func(url string) string {
		req, w := httptest.NewRequest(http.MethodGet, url, nil), httptest.NewRecorder()
		map[string]http.HandlerFunc{"/": pages.ServeList, "/group": pages.ServeGroup, "/pair": pages.ServePair}[req.URL.Path](w, req)
		ids := captures(w.Body.String(), ` id="([^"]*)"`)
		if slices.Sort(ids); !strings.HasSuffix(w.Body.String(), "</html>\n\n") || len(slices.Compact(slices.Clone(ids))) != len(ids) {
			t.Errorf("%s is incomplete or repeats one of the IDs %v", url, ids)
		}
		return w.Body.String()
	}
}

// words returns the text of a page on one line.
func words(page string) string {
	page = regexp.MustCompile(`</d[td]>`).ReplaceAllString(page, " ")
	return strings.Join(strings.Fields(html.UnescapeString(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(page, ""))), " ")
}

func protectionSection(page string) string {
	return regexp.MustCompile(`(?s)<section id="protection".*?</section>`).FindString(page)
}

// says checks how often each text occurs on a page.
func says(t *testing.T, page string, times int, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if got := strings.Count(words(page), text); got != times {
			t.Errorf("%q occurs %d times, want %d:\n%s", text, got, times, words(page))
		}
	}
}

func extension(topic string, groups ...string) protect.TopicStatus {
	return protect.TopicStatus{
		Topic: topic, Extended: true, Groups: groups, Start: polledAt, End: polledAt.Add(72 * hour),
		Limits: []protect.LimitStatus{{Key: topicconfig.RetentionMs, Original: topicconfig.Setting{Value: int64(24 * hour)}, Value: int64(36*hour - 1)}},
	}
}

func protecting(problems []protect.Problem, topics ...protect.TopicStatus) engine.Result {
	return engine.Result{Protection: &protect.Status{StateKnown: true, Named: len(topics), Topics: topics, Problems: problems}}
}

func TestPlainExporterOffersTheStrimziPatchAndNothingOfProtect(t *testing.T) {
	get := pagesAfter(t, engine.Result{}, 0)
	for url, places := range map[string]int{"/": 2, billingPage: 1, billingPair: 1} { // the list also opens its only row
		if url == "/" {
			url += "?open=" + captures(get(url), `id="row-([^"]*)"`)[0]
		}
		page := get(url)
		command := captures(page, `class="command[^"]*">(kafka-configs[^<]*)`)[0]
		raise := topicconfig.Set("orders", topicconfig.Entry{Name: "retention.ms", Value: captures(command, `retention\.ms=(\d+)`)[0]})
		says(t, page, places, raise.Shell.String(), topicconfig.StrimziNote+" "+raise.Strimzi)
		says(t, page, 0, "protect", "Raised retention", "extended")
	}
}

func TestExtensionIsOnEveryPageOfItsTopic(t *testing.T) {
	const capped = "It is at the cap."
	orders, clicks := extension("orders", "billing", "audit"), extension("clicks", "search")
	orders.Note, clicks.ExtraBytes = "The restore waits.", model.Known[model.Bytes](3<<30)
	get := pagesAfter(t, protecting([]protect.Problem{
		{Topic: "orders", Group: "audit", Reason: protect.Cap, Message: capped},
		{Topic: "orders", Group: "billing", Reason: protect.Cap, Critical: true, Message: capped},
	}, clicks, orders), 0)
	for _, url := range []string{"/", "/?topic=orders", billingPage, billingPair} {
		page := get(url)
		if url != billingPage { // Its plan asks the real protect, as in the browser test TestExtensions.
			says(t, page, 1, endsIt)
		}
		says(t, page, 1, capped, "The restore waits.", "Topic orders retention.ms 1d 12h (originally 1d, inherited) Extended for billing, audit "+
			"Extra on all replicas, estimated unknown Ends at the latest 2027-01-18 08:00:00 UTC (in 3d) critical")
		if shown := strings.Contains(words(page), "estimated 3 GiB"); shown != (url == "/") {
			t.Errorf("%s shows the other topic: %t", url, shown)
		}
	}
	says(t, get("/"), 1, "2 topics are extended.", "critical audit, billing: "+capped)
	says(t, get(billingPage), 1, "critical billing: "+capped, "“Retention used” is by the present limits")
	says(t, get(billingPair), 1, "retention.ms is 1d 12h", "charts below are by the present limits")
	says(t, get("/?group=billing&topic=orders"), 1, "the partitions' times are by the present limits")
	says(t, get("/group?name=search"), 1, "Not known here", "Topic clicks") // its offsets may have expired
	says(t, get("/group?name=other"), 0, "Raised retention")
}

func TestProblemShowsItsCommandOnce(t *testing.T) {
	const command = "kafka-consumer-groups.sh --reset-offsets"
	problems := []protect.Problem{{Topic: "clicks", Group: "gone", Reason: protect.OffsetsExpired, Message: "Restore them.", Restore: wording.RestoreOf("gone", nil)}}
	page := pagesAfter(t, protecting(problems, extension("clicks", "gone")), 0)("/group?name=gone")
	says(t, page, 1, command)
	if got := captures(page, `class="command">([^<]*)`); !slices.Equal(got, []string{command}) {
		t.Errorf("commands %q", got)
	}
}

func TestPairIsNotSafeBeyondTheExtension(t *testing.T) {
	orders := extension("orders", "billing")
	says(t, pagesAfter(t, protecting(nil, orders), 0)(billingPair), 1, "Safe until 2027-01-15 08:30:00 UTC")
	orders.End = polledAt.Add(hour / 6)
	says(t, pagesAfter(t, protecting(nil, orders), 0)(billingPair), 1, "Safe until 2027-01-15 08:10:00 UTC")
}

func TestUnknownStateIsNotShownAsNoExtension(t *testing.T) {
	const unknown, cause = "Which are extended is unknown.", "the topic does not exist"
	dry := engine.Result{Protection: &protect.Status{DryRun: true, StateErr: cause}}
	live := engine.Result{Protection: &protect.Status{StateErr: cause, Problems: []protect.Problem{{Reason: protect.StateTopic, Critical: true, Message: "It stops: " + cause}}}}
	for _, url := range []string{"/", billingPage, billingPair} {
		says(t, pagesAfter(t, dry, 0)(url), 1, "Dry run: protect changes nothing.", unknown, cause)
		says(t, pagesAfter(t, live, 0)(url), 1, unknown, cause, "critical It stops")
	}
	extended := protecting(nil, extension("orders", "billing"))
	says(t, pagesAfter(t, extended, hour/4)("/"), 1, "1 topic is extended.", "(in 2d 23h)")
	stale := pagesAfter(t, extended, hour/4+1)("/")
	says(t, stale, 1, unknown)
	says(t, stale, 0, "Ends at the latest")
}

func TestRaisesShowTheirCommandOnceItIsSafe(t *testing.T) {
	get := pagesAfter(t, engine.Result{Raises: []raised.Raise{
		{Topic: "clicks", Message: "It would lose records."},
		{Topic: "orders", Safe: true, Message: "Restore it:", Sentences: "Restore it.", Command: shell.Text("restore orders"), Strimzi: "patch orders"},
	}}, 0)
	safe := "The old retention of 1 topic is safe again. Restoring it deletes the records beyond it. orders: Restore it. " +
		"Set BOOTSTRAP to a broker's address, and run this. It changes nothing, and prints the command that checks all groups again and restores the topics. " +
		`kafka-retention-exporter rollback GROUP--kafka.brokers="$BOOTSTRAP" ` +
		"Or use Kafka's tool, which checks nothing. restore orders If Strimzi or Terraform manages the topic " + topicconfig.StrimziNote + " patch orders"
	ofAll, ofGroup := strings.Replace(safe, "GROUP", "", 1), strings.Replace(safe, "GROUP", "'billing' ", 1)
	for url, want := range map[string]string{"/": ofAll + " Topic clicks Rollback not safe yet It would lose records.", billingPage: ofGroup, billingPair: ofGroup} {
		if got := words(protectionSection(get(url))); got != "Raised retention "+want {
			t.Errorf("%s: %s", url, got)
		}
	}
}

func TestNoFoldHidesTheRecordsThatARollbackLeavesOut(t *testing.T) {
	const note = "That leaves out the unread records of group audit."
	var raises []raised.Raise
	for _, topic := range []string{"a", "b", "c", "d"} {
		raises = append(raises, raised.Raise{Topic: topic, Safe: true, Message: note, Sentences: note, Caution: note, Command: shell.Text("restore")})
	}
	beforeFold, _, _ := strings.Cut(protectionSection(pagesAfter(t, engine.Result{Raises: raises}, 0)("/")), "<details")
	if !strings.Contains(words(beforeFold), "a, b, c, d: "+note) {
		t.Errorf("the section begins with %s", beforeFold)
	}
}

func TestAnUndoneRaiseStaysInTheSection(t *testing.T) {
	get := pagesAfter(t, engine.Result{Undone: []raised.Undone{{Topic: "orders", At: 1_800_000_000_000}}}, 0)
	const want = "Raised retention The raise of orders was undone at 2027-01-15 08:00 UTC, so make it where the topic is defined, as in Strimzi or Terraform."
	for _, url := range []string{"/", billingPage} {
		if got := words(protectionSection(get(url))); got != want {
			t.Errorf("%s: %s", url, got)
		}
	}
}

func TestTheLabelOfARollbackAgreesWithItsMessage(t *testing.T) {
	for want, raise := range map[string]raised.Raise{
		"Rollback safe so far It would lose none now.":                      {Topic: "orders", Settling: true, Message: "It would lose none now."},
		"Rollback unknown Whether a rollback would lose records is unknown": raised.Raise{Topic: "orders"}.Outdated(),
	} {
		says(t, pagesAfter(t, engine.Result{Raises: []raised.Raise{raise}}, 0)("/"), 1, want)
	}
}

func TestProtectionOfThousandsOfTopicsIsBounded(t *testing.T) {
	var topics []protect.TopicStatus
	var problems []protect.Problem
	for i := range 3000 {
		topics = append(topics, extension(fmt.Sprint("extended-", i), "billing"),
			protect.TopicStatus{Topic: fmt.Sprint("compacted-", i), Note: "It is compacted."},
			protect.TopicStatus{Topic: fmt.Sprint("odd-", i), Note: fmt.Sprint("Reason ", i)})
		problems = append(problems, protect.Problem{Topic: "extended-2999", Group: fmt.Sprint(i), Critical: i == 2000, Message: fmt.Sprint("Problem ", i)})
	}
	get := pagesAfter(t, protecting(problems, topics...), 0)
	page := get("/")
	says(t, page, 1, "3,000 topics are extended.", "critical 2000: Problem 2000", "2,995 more problems", "2,990 more topics", "6,000 topics that are not raised", "5,980 more topics")
	if size := len(protectionSection(page)); size > 12_000 {
		t.Errorf("the section has %d bytes", size)
	}
	says(t, get("/?topic=compacted-77"), 1, "compacted-77: It is compacted.")
}

func TestProtectionEscapesNamesAndMessages(t *testing.T) {
	const markup = "<img src=x>\u202e\xff"
	extended := extension(markup, markup)
	extended.Note = markup + "!"
	poll := protecting([]protect.Problem{{Topic: markup, Group: markup, Message: markup + "?"}}, extended, protect.TopicStatus{Topic: "a" + markup, Note: markup})
	poll.Protection.StateErr, poll.Raises = markup, []raised.Raise{{Topic: markup, Safe: true, Message: markup, Sentences: markup, Command: shell.Text(human.Escape(markup)), Strimzi: markup}}
	page := pagesAfter(t, poll, 0)("/")
	if strings.Contains(page, "<img") || strings.Contains(page, "\u202e") || strings.Contains(page, "\xff") {
		t.Errorf("unescaped text:\n%s", page)
	}
	says(t, page, 13, `<img src=x>\u202e`)
}

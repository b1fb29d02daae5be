package page

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

// stopped is a consumer that leaves its group after five minutes.
func stopped(behind model.Millis) consumer {
	return consumer{behind: behind, speed: 1, state: "Stable", stopsAfter: 5 * minute, stoppedState: "Empty"}
}

func (r consumer) on(topic string) consumer {
	r.topic = topic
	return r
}

// protectedShop has two topics with a stopped group, of which one reaches its cap, and 2,000 compacted topics.
func protectedShop(dryRun bool) *cluster {
	c := shopWith(stopped(21*hour), "orders")
	c.topics["payments"] = topic{partitions: 3, perSecond: 31, recordSize: 900, settings: settings(day, 4<<30, hour)}
	c.groups["ledger"] = []consumer{stopped(23 * hour).on("payments")}
	compacted := settings(day, -1, hour)
	compacted.Policy = model.PolicyCompact
	for i := range 2000 {
		c.topics[fmt.Sprintf("changelog-%04d", i)] = topic{partitions: 1, perSecond: 1, recordSize: 100, settings: compacted}
	}
	c.policy = fmt.Sprintf(`
state_topic: _retention_protect
dry_run: %t
rules:
  - {topic: payments, group: ledger, max_retention_ms: 26h, max_retention_bytes: 5GB, max_duration: 3d}
  - {topic: 'orders|changelog-.*', group: billing, max_retention_ms: 7d, max_duration: 3d}
`, dryRun)
	return c
}

// expectText opens a page and checks the rendered text of an element.
func expectText(b *tab, url, selector string, wanted ...string) (text string) {
	b.t.Helper()
	b.open(url)
	text = b.text(selector)
	for _, want := range wanted {
		if !strings.Contains(text, want) {
			b.t.Errorf("%s: %s lacks %q:\n%s", url, selector, want, text)
		}
	}
	return text
}

// checkLooks checks the accessibility and width of some pages, and takes screenshots.
func checkLooks(t *testing.T, s *testServer, pages map[string]string) {
	var paths []string
	b := openTab(t)
	for name, path := range pages {
		paths = append(paths, path)
		for _, look := range []struct {
			scheme string
			width  int64
		}{{"light", 1280}, {"dark", 1280}, {"light", 400}} {
			b.scheme(look.scheme)
			b.size(look.width, 800)
			b.open(s.url + path)
			b.save(fmt.Sprintf("%s-%s-%d", name, look.scheme, look.width), true)
			eval[bool](b, `[...document.querySelectorAll("details")].every((d) => d.open = true)`)
			if over := eval[int](b, "document.documentElement.scrollWidth - innerWidth"); over > 0 {
				t.Errorf("at %d %s is %d too wide", look.width, path, over)
			}
		}
	}
	checkAccessibleNames(t, s, paths)
	checkContrast(t, s, paths)
}

func TestExtensions(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, protectedShop(false), 30)
	const pair = "/pair?group=billing&topic=orders&partition=0"
	expectText(b, s.url+"/", "#protection", "2 topics are extended", "1d 12h (originally 1d)", "Extra on all replicas", "2,000 topics that are not raised")
	expectText(b, s.url+"/", "#protection li.level-critical", "payments", "ledger:", "(originally 4 GiB)")
	if bytes := eval[int](b, `document.querySelector("#protection").innerHTML.length`); bytes > 5000 {
		t.Errorf("the section has %d bytes", bytes)
	}
	card := expectText(b, s.url+"/group?name=billing", ".card", "critical", "the original retention.ms (1d)", "protected until")
	if plan := b.text("#plan"); strings.Contains(card+plan, "kafka-configs.sh") {
		t.Errorf("the page of a protected group has a raise:\n%s\n%s", plan, card)
	}
	if section := b.text("#protection"); !strings.Contains(section, "orders") || strings.Contains(section, "payments") {
		t.Errorf("the group's page has the section:\n%s", section)
	}
	expectText(b, s.url+"/group?name=ledger", "#cause", "critical")
	expectText(b, s.url+"/group?name=ledger", "#plan", "kafka-configs.sh", "This ends the extension")
	if eval[bool](b, `document.querySelector("#finding-retention_short") != null`) {
		t.Error("a topic with an alert has the finding retention_short")
	}
	expectText(b, s.url+"/?group=billing&topic=orders", "#rows", "extended", "by the original limits", "by the present limits")
	expectText(b, s.url+pair, "#partition", "by the present limits", "59% (88% of the original)", "retention.ms is 1d 12h")
	b.checkClean(s.url)
	checkLooks(t, s, map[string]string{
		"protect-list": "/", "protect-partitions": "/?group=billing&topic=orders", "protect-group": "/group?name=ledger", "protect-pair": pair,
	})
}

// Segments of four days make the deadline go by the records' age, beside which a card otherwise has an estimate.
func TestAnExtendedTopicShowsOneDeadlineAndTheRetentionInForce(t *testing.T) {
	t.Parallel()
	c := shopWith(stopped(23*hour), "orders")
	c.topics["orders"] = topic{partitions: 1, perSecond: 3, recordSize: 500, settings: settings(day, -1, 4*day)}
	c.policy = "state_topic: _retention_protect\ndry_run: false\nrules: [{topic: orders, group: billing, max_retention_ms: 7d, max_duration: 3d}]"
	b, s := openTab(t), serve(t, c, 30)
	b.size(phoneWidth, phoneHeight)
	for _, path := range []string{"/pair?group=billing&topic=orders&partition=0", "/group?name=billing"} {
		card := expectText(b, s.url+path, ".card", "until retention may delete", "assumes that protect keeps running")
		times := regexp.MustCompile(`\d{4}-\d\d-\d\d \d\d:\d\d:\d\d`).FindAllString(card, -1)
		if len(times) != 2 || times[0] != times[1] || strings.Contains(card, "estimated") {
			t.Errorf("%s: want the end of the protection as the only deadline:\n%s", path, card)
		}
	}
	b.save("extended-group-phone", true)
	b.open(s.url + "/topics")
	b.save("extended-topics-phone", true)
	b.wantTexts(`.fits tr:has(a[href$="topic=orders"]) [data-label=Keeps]`, "1d 12h while protect extends it, then 1d by time")
}

func TestDryRun(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, protectedShop(true), 30)
	expectText(b, s.url+"/", "#protection", "Dry run: protect changes nothing.", "None is extended.", "orders: Dry run: it would set retention.ms to 1d 12h", "and 1,995 more")
	checkLooks(t, s, map[string]string{"protect-dry-run": "/"})
}

func TestRaiseByHand(t *testing.T) {
	t.Parallel()
	c := shopWith(stopped(22*hour), "orders")
	c.groups["ledger"] = []consumer{stopped(22 * hour).on("payments")}
	b, s := openTab(t), serve(t, c, 30)
	threeDays := map[topicconfig.Key]topicconfig.Setting{topicconfig.RetentionMs: {Value: int64(3 * day)}}
	c.Alter(t.Context(), map[string]map[topicconfig.Key]topicconfig.Setting{"orders": threeDays, "payments": threeDays})
	s.poll(2)
	c.groups["billing"] = []consumer{{topic: "orders", behind: 2000, speed: 1, state: "Stable"}}
	s.poll(60)
	section := expectText(b, s.url+"/", "#protection", "not safe yet", "retention.ms=86400000", "If Strimzi or Terraform manages the topic")
	if strings.Count(section, "kafka-configs.sh") != 1 || strings.Contains(section, "policy") {
		t.Errorf("want one command, and nothing about protect:\n%s", section)
	}
	eval[bool](b, `document.querySelector("#protection .patch").open = true`)
	before := b.text("#status time")
	s.poll(2)
	b.await(fmt.Sprintf(`document.querySelector("#status time").innerText !== %q`, before))
	if patch := b.text("#protection .patch"); !strings.Contains(patch, "kubectl patch kafkatopic") {
		t.Errorf("after a refresh, the patch reads %q", patch)
	}
	b.save("raised-patch", true)
	checkLooks(t, s, map[string]string{"raised-list": "/", "raised-group": "/group?name=billing"})
}

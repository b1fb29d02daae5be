package page

import (
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/verdict/topicconfig"
)

func (b *tab) wantQuery(want string) {
	b.t.Helper()
	got := eval[string](b, "location.search.slice(1)")
	gotValues, _ := url.ParseQuery(got)
	wantValues, _ := url.ParseQuery(want)
	if !maps.EqualFunc(gotValues, wantValues, slices.Equal) {
		b.t.Errorf("the address ends in %q, want %q", got, want)
	}
}

// search types words, and waits for the links to have them.
func (b *tab) search(words string) {
	b.t.Helper()
	b.do(chromedp.SendKeys(chromedp.CSS("#q"), words))
	b.await(`new URL(document.querySelector(".tile").href).searchParams.get("q") === document.querySelector("#q").value`)
}

func TestEachControlKeepsTheOtherFilters(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, teams(), 40)
	b.open(s.url + "/?sort=-unread")
	b.search("arch")
	b.do(chromedp.Click(chromedp.CSS(cellOf("archive", "topic") + " .toggle")))
	b.await(`document.querySelector("tr.topic") !== null`)
	b.follow(`tr.topic th a[href*="topic=payments"]`)
	b.wantQuery("q=arch&sort=-unread&topic=payments")
	b.wantTexts("#rows tbody th.c-group", "archive")
	b.follow("td.c-owner a")
	b.wantQuery("q=arch&sort=-unread&topic=payments&owner=payments")
	b.follow(".tile.level-none")
	b.wantQuery("q=arch&sort=-unread&topic=payments&owner=payments&severity=none")
	b.save("filters", false)
	b.size(phoneWidth, phoneHeight)
	b.save("filters-phone", false)

	b.run(`q.setSelectionRange(4, 4)`)
	b.search("ive")
	b.follow(".chip")
	b.wantQuery("q=archive&sort=-unread&owner=payments&severity=none")

	b.checkClean(s.url)
}

func TestChoosingATopicKeepsTheSearch(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, teams(), 40)
	b.open(s.url + "/?q=index")
	b.do(chromedp.Click(chromedp.CSS(cellOf("search-index", "topic") + " .toggle")))
	b.await(`document.querySelector("tr.partition") !== null`)
	b.run(`document.querySelector("#list").scrollIntoView()`)
	b.saveLooks("one-topic")
	const topicLink = `#rows a[href*="topic=orders"]:not([href*="pair"])`
	if len(b.texts(topicLink)) == 0 {
		t.Error("the only topic of a group has no link")
	} else {
		b.follow(topicLink)
		b.wantQuery("q=index&topic=orders")
	}

	b.open(s.url + "/?q=bill")
	b.follow(`#next a[href*="topic="]`)
	b.wantQuery("q=bill&group=billing&topic=orders")
	b.wantTexts("#rows tbody th.c-group", "billing")
	b.checkClean(s.url)
}

func TestTheOwnerMenuFollowsTheGroups(t *testing.T) {
	t.Parallel()
	c := shop()
	c.overrides = "overrides: [{group: 'team-(.*)', owner: 'team'}, {group: accounts, owner: '<b>accounts</b>'}]"
	b, s := openTab(t), serve(t, c, 4)
	b.open(s.url + "/")
	b.wantTexts("#owner")
	keepsUp := []consumer{{topic: "orders", behind: 2000, speed: 1, state: "Stable"}}
	c.groups["team-a"] = keepsUp
	b.pollAndAwait(s, 2)
	b.wantTexts("#owner option", "any", "team")
	if t.Failed() {
		return
	}

	b.run(enterJS("owner", "team"))
	b.await(`document.querySelector("#count").innerText === "1 group, 1 topic"`)
	c.groups["accounts"] = keepsUp
	b.pollAndAwait(s, 2)
	b.wantTexts("#owner option", "any", "<b>accounts</b>", "team")
	b.wantTexts("#owner option:checked", "team")
	b.wantQuery("owner=team")
	b.checkClean(s.url)
}

// jsonAt fetches the target of a link, and returns the distinct groups in one of its lists.
func (b *tab) jsonAt(link, list string) []string {
	b.t.Helper()
	return eval[[]string](b, fmt.Sprintf(`(() => {
		const request = new XMLHttpRequest();
		request.open("GET", document.querySelector(%q).href, false);
		request.send();
		return [...new Set(JSON.parse(request.response)[%q].map((entry) => entry.consumergroup))].sort();
	})()`, link, list))
}

func TestLossesAndJSONFollowTheFilter(t *testing.T) {
	t.Parallel()
	c := severalLosses()
	c.overrides = "overrides: [{group: mailer, auto_offset_reset: earliest, severity: warning, owner: mail}]"
	b, s := openTab(t), serve(t, c, 70)
	const shownJS = `[...new Set([...document.querySelectorAll(".losses tbody th > a")].map((link) => link.textContent))].sort()`
	check := func(place string, want ...string) {
		t.Helper()
		for what, got := range map[string][]string{
			"the table of losses": eval[[]string](b, shownJS),
			"the losses as JSON":  b.jsonAt(`.dim > a[href^="api/v1/losses"]`, "losses"),
			"the header's JSON":   b.jsonAt(`header a[href^="api/v1/forecasts"]`, "verdicts"),
		} {
			if !slices.Equal(got, want) {
				t.Errorf("%s: %s has %q, want %q", place, what, got, want)
			}
		}
	}
	for path, want := range map[string][]string{
		"/?q=LEDG+ord":        {"ledger"},
		"/?q=ledg&q=bill":     {"billing", "ledger"},
		"/?group=billing":     {"billing"},
		"/?owner=mail":        {"mailer"},
		"/?severity=warning":  {connector, "mailer"},
		"/group?name=billing": {"billing"},
		"/pair?group=ledger&topic=orders&partition=0": {"ledger"},
	} {
		b.open(s.url + path)
		check(path, want...)
	}
	b.open(s.url + "/")
	b.search("mail")
	check("after typing", "mailer")
	b.search("box")
	b.wantTexts("#losses")
	b.checkClean(s.url)
}

func TestRaisedTopicsFollowTheFilter(t *testing.T) {
	t.Parallel()
	c := shopWith(stopped(22*hour), "orders")
	c.groups["ledger"] = []consumer{stopped(22 * hour).on("payments")}
	c.overrides = "overrides: [{group: ledger, owner: finance}]"
	b, s := openTab(t), serve(t, c, 30)
	threeDays := map[topicconfig.Key]topicconfig.Setting{topicconfig.RetentionMs: {Value: int64(3 * day)}}
	c.Alter(t.Context(), map[string]map[topicconfig.Key]topicconfig.Setting{"orders": threeDays, "payments": threeDays})
	s.poll(2)
	for query, want := range map[string][]string{
		"": {"orders", "payments"}, "q=bill": {"orders"}, "q=paym": {"payments"}, "owner=finance": {"payments"}, "q=nothing": nil,
	} {
		b.open(s.url + "/?" + query)
		b.wantTexts(".raised .facts > :first-child a", want...)
	}

	// The command restores no topic that the filter hides.
	for group, topic := range map[string]string{"billing": "orders", "ledger": "payments"} {
		c.groups[group] = []consumer{{topic: topic, behind: 2000, speed: 1, state: "Stable"}}
	}
	s.poll(60)
	for query, want := range map[string]bool{"": false, "q=bill": true, "topic=orders": true} {
		command := expectText(b, s.url+"/?"+query, "#restore .command", "rollback")
		if strings.Contains(command, "--topic=orders") != want || strings.Contains(command, "payments") {
			t.Errorf("with %q, the command is %s", query, command)
		}
	}
	b.checkClean(s.url)
}

func TestTheJSONOfFindingsFollowsTheFilter(t *testing.T) {
	t.Parallel()
	c := shop()
	for i := range 24 {
		name := fmt.Sprint([]string{"east-", "west-"}[i%2], i)
		c.topics[name] = topic{partitions: 1, perSecond: 1, recordSize: 100, settings: settings(-1, -1, hour)}
	}
	b, s := openTab(t), serve(t, c, 12)
	b.open(s.url + "/?q=east&findings=all")
	route := eval[string](b, `document.querySelector('#findings a[href^="api/v1/check"]').getAttribute("href")`)
	var topics []string
	for _, f := range getJSON[answers.Check](s, strings.TrimPrefix(route, "api/v1/")).Findings {
		topics = append(topics, f.Topic)
	}
	if all := strings.Join(topics, " "); strings.Count(all, "east") < 12 || strings.Contains(all, "west") {
		t.Errorf("%s has findings on %s", route, all)
	}
	b.checkClean(s.url)
}

func TestTheFormKeepsEveryValueOfAFilter(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, teams(), 12)
	chooseOwner := func(owner string, chips int) {
		b.run(fmt.Sprintf(`document.querySelector("#owner").value = %q`, owner))
		b.run(`document.querySelector("#owner").dispatchEvent(new Event("input", {bubbles: true}))`)
		b.await(fmt.Sprintf(`(new URL(document.querySelector(".tile").href).searchParams.get("owner") ?? "") === %q`, owner))
		if got := b.texts(".chip"); len(got) != chips {
			t.Errorf("with the owner %q, the chips are %q", owner, got)
		}
	}
	b.open(s.url + "/?owner=data-platform&owner=payments")
	b.search("r")
	b.wantQuery("q=r&owner=data-platform&owner=payments")
	chooseOwner("search", 1)
	b.search("ch")
	b.wantQuery("q=rch&owner=search&owner=payments")
	b.follow(".tile[href*='severity=none']")
	b.wantQuery("q=rch&owner=search&owner=payments&severity=none")
	chooseOwner("", 1)
	b.wantQuery("q=rch&severity=none")
	b.checkClean(s.url)
}

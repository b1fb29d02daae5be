package page

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

// unlinkedJS returns the sentences that send the reader somewhere without a link.
const unlinkedJS = `[...document.querySelectorAll("main :is(p, dd)")].filter((sentence) => {
	return !sentence.querySelector("a") && /runbook|list of recent losses|the group's page|"Unused offsets"/.test(sentence.textContent);
}).map((sentence) => sentence.textContent)`

// followText follows the first visible link in an element that has some words.
func (b *tab) followText(selector, words string) (found bool) {
	b.t.Helper()
	b.run(fmt.Sprintf(`window.link = [...document.querySelectorAll(%q)].find((a) => a.checkVisibility() && a.innerText.includes(%q))`, selector+" a", words))
	if eval[bool](b, "link === undefined") {
		b.t.Errorf("%s has no link %q:\n%s", selector, words, b.text(selector))
		return false
	}
	b.navigate("link.click()")
	return true
}

func TestWhatACardRefersToIsALink(t *testing.T) {
	t.Parallel()
	const markup = "<b>Otherwise see the runbook."
	c := severalLosses()
	c.groups["flink"] = []consumer{{topic: "orders", behind: day - 2*minute, state: "Empty", neverJoins: true}}
	c.groups[markup] = c.groups["billing"]
	b, s := openTab(t), serve(t, c, 70)
	b.size(phoneWidth, phoneHeight)
	for _, name := range []string{"billing", "ledger", "mailer", "flink", connector} {
		for _, path := range []string{"/?group=" + name, "/group?name=" + name, "/pair?topic=orders&partition=0&group=" + name} {
			b.open(s.url + path)
			if got := eval[[]string](b, unlinkedJS); len(got) > 0 {
				t.Errorf("%s: %q", path, got)
			}
		}
	}

	// The filter by cause hides the losses on the list itself.
	for _, c := range []struct{ query, words, heading string }{
		{"group=flink", "the runbook", "Fix"},
		{"group=flink", "RecordsLost", "KafkaRetentionRecordsLost"},
		{"group=flink", "the group's page", "Group flink"},
		{"group=mailer&cause=nothing", "See the losses", "Recent losses"},
	} {
		b.open(s.url + "/?" + c.query)
		if b.followText("#next", c.words) && !strings.Contains(eval[string](b, visibleTextJS), c.heading) {
			t.Errorf("%q leads to %s, which does not show %q", c.words, eval[string](b, "location.href"), c.heading)
		}
	}

	b.open(s.url + "/?group=" + url.QueryEscape(markup))
	b.wantTexts(`#next .facts > :first-child dd, main b, main a[href$="#fix"]`, markup)
	b.open(s.url + "/?group=flink")
	b.saveLooks("references")
	b.checkClean(s.url)
}

func TestTopicsSpeaksOfItsOwnForm(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, shop(), 1)
	b.open(s.url + "/topics")
	notes := b.texts("#fits > p")
	if want := "Note: the readers were watched for less than a minute, so their usual lag is unknown: ask an exporter that has run for longer, on its status page or with --from."; !slices.Contains(notes, want) {
		t.Errorf("got %q, want %q", notes, want)
	}
	b.saveLooks("topics-young")
	b.do(chromedp.SetValue(chromedp.CSS("#outage"), "3"))
	b.follow("form button")
	if got := b.text("#fits"); !strings.Contains(got, "such as 3d") {
		t.Errorf("for 3, the page says %q", got)
	}
}

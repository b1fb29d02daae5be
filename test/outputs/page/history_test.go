package page

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

func TestTheHistoryIsShownAndCopiedAsMarkdown(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, manyTopics(), 16)
	for _, url := range []string{s.url, strings.Replace(s.url, "127.0.0.1", plainHost, 1)} { // The second has no clipboard API.
		b.open(url + "/group?name=billing")
		for _, want := range []string{"It paged", "It first lost records", "that Kafka deleted unread", "The ranges of offsets", "Copy as Markdown"} {
			if text := b.text("#history"); !strings.Contains(text, want) || strings.Contains(text, "**") {
				t.Errorf("the history lacks %q, or shows its Markdown:\n%s", want, text)
			}
		}
		b.run(`window.button = document.querySelector("#history button")`)
		b.run(`window.labels = []; new MutationObserver(() => labels.push(button.textContent)).observe(button, {childList: true})`)
		b.do(chromedp.Click(chromedp.CSS("#history button")))
		b.await(`labels.join() === "Copied,Copy as Markdown"`)
		if eval[bool](b, `document.querySelector("#history [data-copy]").checkVisibility()`) {
			t.Errorf("%s: the Markdown is left visible", url)
		}
		copied := b.paste()
		served := eval[string](b, `(() => {
			const request = new XMLHttpRequest();
			request.open("GET", document.querySelector("#history .markdown a").href, false);
			request.send();
			return request.responseText;
		})()`)
		if copied != served || !strings.HasPrefix(copied, "## History of the consumer group `billing`") {
			t.Errorf("%s: the clipboard has %q, and the API %q", url, copied, served)
		}
	}
	b.run(`document.querySelector("#history").scrollIntoView({block: "center"})`)
	b.save("history", false)
	b.size(phoneWidth, phoneHeight)
	b.run(`document.querySelector("#history").scrollIntoView()`)
	if eval[bool](b, `document.documentElement.scrollWidth > innerWidth`) {
		t.Error("the page scrolls sideways on a phone")
	}
	b.save("history-phone", false)
}

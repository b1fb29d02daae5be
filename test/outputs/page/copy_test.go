package page

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"kafka-retention-exporter/test/helpers/pasted"
)

// copyCommand presses the button of the command block with the given index, and returns what can then be pasted.
func (b *tab) copyCommand(index int) string {
	b.t.Helper()
	b.copyBy(fmt.Sprintf(`document.querySelectorAll("pre")[%d].querySelector("button")`, index))
	return b.paste()
}

// copyBy presses the button that an expression gives, and waits until it has copied.
func (b *tab) copyBy(button string) {
	b.t.Helper()
	b.run("window.button = " + button + "; button.focus()")
	b.run(`window.label = ""; new MutationObserver((_, self) => { label = button.textContent; self.disconnect(); }).observe(button, {childList: true})`)
	b.do(chromedp.KeyEvent(kb.Enter))
	b.await(`label === "Copied"`)
}

// paste returns what is on the clipboard.
func (b *tab) paste() string {
	b.t.Helper()
	b.run(`window.field = document.body.appendChild(document.createElement("textarea")); field.focus({preventScroll: true})`)
	command(b, input.DispatchKeyEvent, input.DispatchKeyEventParams{Type: "keyDown", Commands: []string{"paste"}})
	return eval[string](b, `field.remove(), field.value`)
}

func TestEveryCommandCanBeCopied(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, teams(), 20)
	for url, isSecure := range map[string]bool{s.url: true, strings.Replace(s.url, "127.0.0.1", plainHost, 1): false} {
		for _, path := range append([]string{"/runbooks/KafkaRetentionLossPredicted"}, refreshingPages...) {
			b.open(url + path)
			if eval[bool](b, "isSecureContext") != isSecure {
				t.Fatalf("%s: isSecureContext is not %t", url, isSecure)
			}
			b.run(`for (const details of document.querySelectorAll("details")) details.open = true`)
			commands := eval[[]string](b, `[...document.querySelectorAll("pre code")].map((code) => code.textContent)`)
			if len(commands) == 0 {
				t.Fatalf("%s has no command", path)
			}
			b.wantTexts("pre:not(:has(button.copy))")
			for _, i := range []int{0, len(commands) - 1} {
				want := strings.TrimPrefix(commands[i], "$ ") // A runbook shows a prompt.
				if got := b.copyCommand(i); strings.TrimSpace(got) != strings.TrimSpace(want) {
					t.Errorf("%s: the clipboard has %q, want %q", url+path, got, want)
				}
			}
		}
	}
}

// aimJS scrolls to the button of a block, and returns its centre and what is wrong with it.
const aimJS = `((pre) => {
	window.button = pre.querySelector("button.copy");
	button.scrollIntoView({block: "center", inline: "nearest"});
	const box = button.getBoundingClientRect(), code = pre.querySelector("code");
	const y = box.top + box.height / 2;
	const isCovered = [box.left + 2, box.left + box.width / 2, box.right - 2].some((x) => document.elementFromPoint(x, y) !== button);
	const text = document.createRange();
	text.selectNodeContents(code);
	const {display, overflowX} = getComputedStyle(code);
	const drawn = display === "block" && overflowX === "auto" ? [code.getBoundingClientRect()] : [...text.getClientRects()];
	const overlaps = drawn.some((r) => Math.min(r.right, box.right) - Math.max(r.left, box.left) > 1 && Math.min(r.bottom, box.bottom) - Math.max(r.top, box.top) > 1);
	return {X: box.left + box.width / 2, Y: y, IsCovered: isCovered || overlaps, Text: code.textContent};
})(blocks[%d])`

// tapEveryCopyButton taps each visible button of the page at its coordinates, and returns what can be pasted after each.
func (b *tab) tapEveryCopyButton(path string) (copied []string) {
	b.t.Helper()
	b.run(`for (const details of document.querySelectorAll("details")) details.open = true`)
	b.run(`window.blocks = [...document.querySelectorAll("pre")].filter((pre) => pre.checkVisibility())`)
	for i := range eval[int](b, "blocks.length") {
		aim := eval[struct {
			X, Y      float64
			IsCovered bool
			Text      string
		}](b, fmt.Sprintf(aimJS, i))
		if aim.IsCovered {
			b.t.Errorf("%s: the button is covered in %.80q", path, aim.Text)
			continue
		}
		b.run(`window.label = ""; new MutationObserver((_, self) => { label = button.textContent; self.disconnect(); }).observe(button, {childList: true})`)
		command(b, input.DispatchTouchEvent, input.DispatchTouchEventParams{Type: "touchStart", TouchPoints: []*input.TouchPoint{{X: aim.X, Y: aim.Y}}})
		command(b, input.DispatchTouchEvent, input.DispatchTouchEventParams{Type: "touchEnd", TouchPoints: []*input.TouchPoint{}})
		b.await(`label === "Copied"`)
		text := b.paste()
		if first, _, _ := strings.Cut(text, "\n"); text == "" || !strings.Contains(aim.Text, first) {
			b.t.Errorf("%s: the clipboard has %q after a tap on %q", path, text, aim.Text)
		}
		copied = append(copied, text)
	}
	return copied
}

func openPhone(t *testing.T) *tab {
	b := openTab(t)
	b.do(chromedp.EmulateViewport(phoneWidth, phoneHeight, chromedp.EmulateMobile, chromedp.EmulateTouch))
	return b
}

func TestATapCopiesEachBlockOfTheManualAndNoWriteBesideAnotherCommand(t *testing.T) {
	t.Parallel()
	b, s := openPhone(t), serve(t, shop(), 2)
	blocks, writing := 0, 0
	for _, path := range manualPages(t) {
		b.open(s.url + path)
		for _, text := range b.tapEveryCopyButton(path) {
			blocks++
			if pasted.Writes(text) {
				writing++
			}
			if pasted.HidesAWrite(text) {
				t.Errorf("%s: one paste runs all of:\n%s", path, text)
			}
		}
	}
	t.Logf("%d blocks, of which %d write", blocks, writing)
	if writing == 0 {
		t.Error("no block writes")
	}
	b.open(s.url + "/docs/guide/on-call")
	b.run(`document.querySelector(".language-console").scrollIntoView({block: "center"})`)
	b.save("manual-copy-phone", false)
}

func TestATapCopiesEachCommandOfTheStatusPage(t *testing.T) {
	t.Parallel()
	b, s := openPhone(t), serve(t, teams(), 20)
	for _, path := range refreshingPages {
		b.open(s.url + path)
		if len(b.tapEveryCopyButton(path)) == 0 {
			t.Errorf("%s has no command", path)
		}
	}
	b.open(serve(t, manyTopics(), 16).url + "/group?name=billing") // Its long blocks scroll.
	b.tapEveryCopyButton("the plan of many topics")
}

package page

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// copyCommand presses the button of the command block with the given index, and returns what can then be pasted.
func (b *tab) copyCommand(index int) string {
	b.t.Helper()
	b.run(fmt.Sprintf(`window.button = document.querySelectorAll("pre")[%d].querySelector("button"); button.focus()`, index))
	b.run(`window.label = ""; new MutationObserver((_, self) => { label = button.textContent; self.disconnect(); }).observe(button, {childList: true})`)
	b.do(chromedp.KeyEvent(kb.Enter))
	b.await(`label === "Copied"`)
	b.run(`window.field = document.body.appendChild(document.createElement("textarea")); field.focus()`)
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

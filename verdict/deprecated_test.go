package verdict

import (
	"strings"
	"testing"
)

func TestDeprecatedMethodsKeepTheirResults(t *testing.T) {
	two := &Text{Why: "Why.", Advice: "Do:", Command: "a\nb", Notes: "\nCareful."}
	long := &Text{Why: "Why.", Command: strings.Repeat("x", 1000)}
	for _, c := range []struct{ got, want string }{
		{NoMembers.Words(), "no members"},
		{RetentionUsed.Words(), "retention used"},
		{Retention.Caption(5000, 0), "until retention deletes unread records"},
		{OffsetsExpire.Caption(999, 0), "at any moment, its committed offsets expire"},
		{Readers{}.Of(nil, "billing", "orders").Words(), ""},
		{RequiredByPolicy.Words(), "Required by the policy of protect."},
		{two.Message(), "Why. Do:\n1. a\n2. b # Careful."},
		{two.Steps().OneLine(), "a && b"},
		{two.Steps().Commands(), two.Command},
		{two.Steps().Notes(), two.Notes},
		{long.Message(), "Why. The command is on its status page."},
	} {
		if c.got != c.want {
			t.Errorf("got %q, want %q", c.got, c.want)
		}
	}
}

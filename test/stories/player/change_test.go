package player

import (
	"slices"
	"testing"
)

func TestMessageChange(t *testing.T) {
	const stopped = "It has stopped: it has no members. Start its consumers."
	for _, c := range []struct {
		before, after string
		want          []string
	}{
		{"", stopped, []string{"  " + stopped}},
		{stopped, stopped, nil},
		{stopped, "It is rebalancing. Start its consumers.", []string{"- It has stopped: it has ...", "+ It is rebalancing."}},
		{stopped, "It has stopped: it has no members.", []string{"- Start its consumers."}},
		{"On partition 2. Run: a.sh ... x", "On partition 2. Run: a.sh ... y", []string{"- Run: a.sh ... x", "+ Run: a.sh ... y"}},
		{"One. Two.", "Two. One.", []string{"  Two. One."}},
	} {
		if got := messageChange(c.before, c.after); !slices.Equal(got, c.want) {
			t.Errorf("from %q to %q: got %q, want %q", c.before, c.after, got, c.want)
		}
	}
}

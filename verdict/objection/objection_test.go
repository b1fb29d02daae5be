package objection

import (
	"slices"
	"testing"
)

func TestOnlyABlockOrADoubtRefusesALowerRetention(t *testing.T) {
	for effect, want := range map[Effect]bool{Blocks: false, Doubts: false, Delays: true, Named: true, Ignored: true} {
		if got := (List{{Effect: effect}}).Allows(); got != want {
			t.Errorf("effect %d allows: %t, want %t", effect, got, want)
		}
	}
}

func TestAcceptLossClearsOnlyWhatIsKnownOfThatGroup(t *testing.T) {
	for name, test := range map[string]struct {
		objection Objection
		isCleared bool
	}{
		"its loss":             {Objection{Kind: Loses, Group: "billing"}, true},
		"a doubt about it":     {Objection{Kind: MayHaveSkipped, Effect: Doubts, Group: "billing"}, true},
		"another group's loss": {Objection{Kind: Loses, Group: "audit"}, false},
		"its unread offsets":   {Objection{Kind: Unreadable, Group: "billing"}, false},
		"its unread lag":       {Objection{Kind: LagUnknown, Group: "billing"}, false},
		"the whole topic":      {Objection{Kind: Unseen, OfTopic: true}, false},
	} {
		remaining, givenUp := List{test.objection}.Accepting([]string{"billing", ""})
		if remaining.Allows() != test.isCleared || slices.Contains(givenUp, test.objection) != test.isCleared {
			t.Errorf("%s: %v remain, and %v are given up", name, remaining, givenUp)
		}
	}
}

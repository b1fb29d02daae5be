package raised

import "testing"

func TestTheCautionSaysWhenTheCommandRefuses(t *testing.T) {
	const records = "the unread records of group audit"
	for isAccepted, want := range map[bool]string{
		true:  "That leaves out " + records + ".",
		false: "That leaves out " + records + ". The command rollback refuses this topic.",
	} {
		if got := (Raise{}).withRollback(plan{}, []omission{{records, isAccepted}}).Caution; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

package judges

import (
	"fmt"
	"strings"

	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
)

// longName is the length of the names with which a message must still have all its advice.
const longName = 40

// CheckFitsWithLongNames requires that a message stays whole on a cluster with a login, whose group and exporter have long names.
func CheckFitsWithLongNames(a *verdict.Alert) error {
	prose, _, _ := strings.Cut(wording.Message(a.Decision, shell.NoLogin), RecoverCommand)
	if message := wording.Message(withLongNames(*a.Decision), shell.NeedsLogin); !strings.HasPrefix(message, prose) {
		return fmt.Errorf("with long names and a login, %q becomes: %s", prose, message)
	}
	return nil
}

func withLongNames(d verdict.Decision) *verdict.Decision {
	long := func(name string) string { return name + strings.Repeat("-", max(0, longName-len(name))) }
	d.Address, d.Plan.Group = long("https://retention.example.com/"), long(d.Plan.Group)
	return &d
}

package platforms

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/test/endtoend"
)

// awaitStableGroups waits for n stable groups. An exporter that starts earlier rightly warns that it sees none.
func awaitStableGroups(t *testing.T, brokers []string, n int) {
	t.Helper()
	admin, err := kadm.NewOptClient(kgo.SeedBrokers(brokers...))
	must(t, err)
	defer admin.Close()
	for deadline := time.Now().Add(endtoend.Patience); ; time.Sleep(100 * time.Millisecond) {
		groups, err := admin.ListGroups(t.Context(), "Stable")
		if err == nil && len(groups) >= n {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("stable groups: %v (%v), want %d", groups.Groups(), err, n)
		}
	}
}

package platforms

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/wait"
)

// awaitStableGroups waits for n stable groups. An exporter that starts earlier rightly warns that it sees none.
func awaitStableGroups(t *testing.T, brokers []string, n int) {
	t.Helper()
	admin, err := kadm.NewOptClient(kgo.SeedBrokers(brokers...))
	must(t, err)
	defer admin.Close()
	wait.NoError(t, endtoend.Patience, func() error {
		groups, err := admin.ListGroups(t.Context(), "Stable")
		if err == nil && len(groups) < n {
			return fmt.Errorf("stable groups: %v, want %d", groups.Groups(), n)
		}
		return err
	})
}

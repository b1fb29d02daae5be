package platforms

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/test/helpers/wire"
)

// imitate serves the brokers as the platform until the test ends, and returns the bootstrap addresses.
func imitate(t *testing.T, platform imitation, brokers []string) (addresses []string) {
	t.Helper()
	return wire.Proxy(t, brokers, wire.AdmitAll, func(request kmsg.Request, response kmsg.Response) bool {
		platform.rewrite(request, response)
		return true
	})
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

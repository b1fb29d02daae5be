package collector_test

import (
	"context"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// The old addresses keep working, so no failure prompts the change.
func TestRoutineMetadataReadUpdatesBrokerAddresses(t *testing.T) {
	const newHost = "renamed"
	f := newFake(t)
	f.topic("orders", nil, 0)
	renamed := f.metadata()
	oldHost := renamed.Brokers[0].Host
	var dialed atomic.Bool
	config := f.steady()
	config.MetadataEvery = time.Nanosecond
	config.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		if port, ok := strings.CutPrefix(address, newHost); ok {
			dialed.Store(true)
			address = oldHost + port
		}
		return (&net.Dialer{}).DialContext(ctx, network, address)
	}
	c, now := newCollector(t, config), clock()
	pollOK(t, c, now)
	renamed.Brokers = slices.Clone(renamed.Brokers)
	for i := range renamed.Brokers {
		renamed.Brokers[i].Host = newHost
	}
	f.respond(kmsg.Metadata, func(kmsg.Request) kmsg.Response { return new(*renamed) })
	if pollOK(t, c, now); !dialed.Load() {
		t.Error("the poll did not use the new addresses")
	}
}

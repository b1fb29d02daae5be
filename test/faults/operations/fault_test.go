package operations

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/test/helpers/harness"
	"kafka-retention-exporter/test/helpers/wire"
)

// exchange is a request and a broker's response to it.
type exchange struct {
	broker   int32
	request  kmsg.Request
	response kmsg.Response
}

// fault is what a proxy does to the responses for one exporter.
type fault struct {
	name string
	// apply may delay or change the response. If it returns false, the connection is reset instead.
	apply func(context.Context, exchange) bool
}

// on limits a fault to one broker.
func (f fault) on(broker int32) fault {
	return fault{fmt.Sprint(f.name, "-on-", broker), func(ctx context.Context, e exchange) bool {
		return e.broker != broker || f.apply(ctx, e)
	}}
}

func (f fault) and(other fault) fault {
	return fault{f.name + "-and-" + other.name, func(ctx context.Context, e exchange) bool {
		return f.apply(ctx, e) && other.apply(ctx, e)
	}}
}

// once limits a fault to the time after begun is set.
func (f fault) once(begun *atomic.Bool) fault {
	return fault{f.name + "-later", func(ctx context.Context, e exchange) bool {
		return !begun.Load() || f.apply(ctx, e)
	}}
}

// resetAt resets the connection instead of answering one kind of request.
func resetAt(key kmsg.Key) fault {
	return fault{key.Name() + "-reset", func(_ context.Context, e exchange) bool { return e.request.Key() != key.Int16() }}
}

// refusing advertises some brokers at a port on which nothing listens. The bootstrap addresses still answer.
func refusing(closedPort int, ids ...int32) fault {
	redirect := func(id int32, port *int32) {
		if slices.Contains(ids, id) {
			*port = int32(closedPort)
		}
	}
	return fault{fmt.Sprintf("%d-of-%d-refusing", len(ids), brokers), func(_ context.Context, e exchange) bool {
		switch r := e.response.(type) {
		case *kmsg.MetadataResponse:
			for i, b := range r.Brokers {
				redirect(b.NodeID, &r.Brokers[i].Port)
			}
		case *kmsg.FindCoordinatorResponse:
			for i, c := range r.Coordinators {
				redirect(c.NodeID, &r.Coordinators[i].Port)
			}
		}
		return true
	}}
}

// proxy returns bootstrap addresses that lead to the cluster through a fault.
func (r *run) proxy(f fault) []string {
	return wire.ProxyEach(r.T, r.Kafka.Addresses(), func(i int) wire.Edit {
		return func(request kmsg.Request, response kmsg.Response) bool {
			return f.apply(r.T.Context(), exchange{int32(i + 1), request, response})
		}
	})
}

func (r *run) startWith(f fault) *harness.Exporter { return r.StartExporterThrough(r.proxy(f), f.name) }

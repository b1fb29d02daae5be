package recover

import (
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/test/helpers/wire"
)

// hook is called before a request reaches the broker, and again before its response leaves the proxy. If it returns false, the
// connection is closed instead.
type hook func(request kmsg.Key, answered bool) bool

// proxy stands between recover and a broker.
type proxy struct {
	address string
	// refusedCommits counts the OffsetCommit responses that begin with an error.
	refusedCommits atomic.Int32

	mu       sync.Mutex
	requests []kmsg.Key
	hook     hook // It may be nil.
}

func startProxy(t *testing.T, brokers []string) *proxy {
	p := &proxy{}
	p.address = wire.Proxy(t, brokers, p.admit, p.answer)[0]
	return p
}

func (p *proxy) admit(request kmsg.Request) bool {
	if alter, isAlter := request.(*kmsg.IncrementalAlterConfigsRequest); isAlter && alter.ValidateOnly {
		return true
	}
	p.mu.Lock()
	p.requests = append(p.requests, kmsg.Key(request.Key()))
	p.mu.Unlock()
	return p.passes(request, false)
}

func (p *proxy) answer(request kmsg.Request, response kmsg.Response) bool {
	if committed, isCommit := response.(*kmsg.OffsetCommitResponse); isCommit && committed.Topics[0].Partitions[0].ErrorCode != 0 {
		p.refusedCommits.Add(1)
	}
	return p.passes(request, true)
}

func (p *proxy) passes(request kmsg.Request, answered bool) bool {
	p.mu.Lock()
	h := p.hook
	p.mu.Unlock()
	return h == nil || h(kmsg.Key(request.Key()), answered)
}

func (p *proxy) setHook(h hook) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.hook = h
}

// once calls do at the first of some event, which waits for it.
func (p *proxy) once(at event, do func()) {
	do = sync.OnceFunc(do)
	p.setHook(func(request kmsg.Key, answered bool) bool {
		if at == (event{request, answered}) {
			do()
		}
		return true
	})
}

// reads are the requests that change nothing.
var reads = []kmsg.Key{
	kmsg.ApiVersions, kmsg.Metadata, kmsg.FindCoordinator, kmsg.OffsetFetch, kmsg.ListOffsets, kmsg.ListGroups, kmsg.DescribeGroups,
	kmsg.ConsumerGroupDescribe, kmsg.DescribeConfigs, kmsg.DescribeLogDirs, kmsg.DescribeCluster, kmsg.DescribeProducers,
	kmsg.StreamsGroupDescribe, kmsg.GetTelemetrySubscriptions, kmsg.ShareGroupDescribe, kmsg.DescribeShareGroupOffsets, kmsg.Fetch,
}

// takeWrites returns the names of the other requests since the last call.
func (p *proxy) takeWrites() (names []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, key := range p.requests {
		if !slices.Contains(reads, key) {
			names = append(names, key.Name())
		}
	}
	p.requests = nil
	return names
}

package main

import (
	"context"
	"net"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/test/helpers/wire"
)

// traffic counts requests and what they cover.
type traffic struct {
	Requests map[string]int // by API
	Lookups  int            // partitions in ListOffsets by timestamp
	// Of the lookups, these date the oldest record, and the committed offsets and the log end of groups that keep up. The
	// others find segment boundaries and past traffic.
	OfOldest, OfRecent int
	Offsets            int // partitions in other ListOffsets
	Configs            int // resources in DescribeConfigs
}

func (t *traffic) add(more traffic) {
	if t.Requests == nil {
		t.Requests = map[string]int{}
	}
	for api, n := range more.Requests {
		t.Requests[api] += n
	}
	t.Lookups += more.Lookups
	t.OfOldest += more.OfOldest
	t.OfRecent += more.OfRecent
	t.Offsets += more.Offsets
	t.Configs += more.Configs
}

// addQuery counts one partition of a ListOffsets request.
func (t *traffic) addQuery(timestamp int64) {
	if timestamp < 0 {
		t.Offsets++
		return
	}
	t.Lookups++
	if timestamp == 0 {
		t.OfOldest++
	} else if time.Since(time.UnixMilli(timestamp)) < time.Hour {
		t.OfRecent++
	}
}

func (t *traffic) requests() int { return total(t.Requests) }

// trafficOf decodes a request without its length prefix.
func trafficOf(frame []byte) (traffic, error) {
	request, err := wire.DecodeRequest(frame)
	if err != nil {
		return traffic{}, err
	}
	t := traffic{Requests: map[string]int{kmsg.NameForKey(request.Key()): 1}}
	switch request := request.(type) {
	case *kmsg.DescribeConfigsRequest:
		t.Configs = len(request.Resources)
	case *kmsg.ListOffsetsRequest:
		for _, topic := range request.Topics {
			for _, p := range topic.Partitions {
				t.addQuery(p.Timestamp)
			}
		}
	}
	return t, nil
}

// proxy counts the requests on the connections that package wire relays. The exporter's own metrics
// do not count timestamp lookups.
type proxy struct {
	listener net.Listener
	target   string

	mu       sync.Mutex
	traffic  traffic
	inFlight map[net.Conn]int
}

func startProxy(target string) (*proxy, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	p := &proxy{listener: listener, target: target, inFlight: map[net.Conn]int{}}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go p.serve(client)
		}
	}()
	return p, nil
}

func (p *proxy) address() string { return p.listener.Addr().String() }
func (p *proxy) close()          { _ = p.listener.Close() }

// take returns the traffic since the last call.
func (p *proxy) take() traffic {
	p.mu.Lock()
	defer p.mu.Unlock()
	t := p.traffic
	p.traffic = traffic{}
	return t
}

// drained reports whether there were requests since the last take, and all have their responses.
func (p *proxy) drained() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, n := range p.inFlight {
		if n > 0 {
			return false
		}
	}
	return p.traffic.requests() > 0
}

func (p *proxy) serve(client net.Conn) {
	upstream, err := net.Dial("tcp", p.target)
	if err != nil {
		_ = client.Close()
		return
	}
	count := func(t traffic, inFlight int) {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.traffic.add(t)
		p.inFlight[client] += inFlight
	}
	onRequest := func(frame []byte) bool {
		t, err := trafficOf(frame)
		count(t, 1)
		return err == nil
	}
	onResponse := func(frame []byte) ([]byte, bool) {
		count(traffic{}, -1)
		return frame, true
	}
	wire.RelayFrames(context.Background(), client, upstream, onRequest, onResponse)
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.inFlight, client)
}

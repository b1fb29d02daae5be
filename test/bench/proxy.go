package main

import (
	"encoding/binary"
	"io"
	"net"
	"sync"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// traffic counts requests and what they cover.
type traffic struct {
	Requests map[string]int // by API
	Lookups  int            // partitions in ListOffsets by timestamp
	Offsets  int            // partitions in other ListOffsets
	Configs  int            // resources in DescribeConfigs
}

func (t *traffic) add(more traffic) {
	if t.Requests == nil {
		t.Requests = map[string]int{}
	}
	for api, n := range more.Requests {
		t.Requests[api] += n
	}
	t.Lookups += more.Lookups
	t.Offsets += more.Offsets
	t.Configs += more.Configs
}

func (t *traffic) requests() int { return total(t.Requests) }

// trafficOf decodes a request without its length prefix.
func trafficOf(frame []byte) (traffic, error) {
	r := kbin.Reader{Src: frame}
	key, version := r.Int16(), r.Int16()
	t := traffic{Requests: map[string]int{kmsg.NameForKey(key): 1}}
	decode := func(request kmsg.Request) error {
		r.Int32()          // correlation ID
		r.NullableString() // client ID
		request.SetVersion(version)
		if request.IsFlexible() {
			kmsg.SkipTags(&r)
		}
		return request.ReadFrom(r.Src)
	}
	var err error
	switch request := kmsg.RequestForKey(key).(type) {
	case *kmsg.DescribeConfigsRequest:
		err = decode(request)
		t.Configs = len(request.Resources)
	case *kmsg.ListOffsetsRequest:
		err = decode(request)
		for _, topic := range request.Topics {
			for _, p := range topic.Partitions {
				if p.Timestamp >= 0 {
					t.Lookups++
				} else {
					t.Offsets++
				}
			}
		}
	}
	return t, err
}

// proxy forwards Kafka connections and counts their requests. The exporter's own metrics do not
// count timestamp lookups.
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
	var responses sync.WaitGroup
	responses.Go(func() {
		forward(client, upstream, func([]byte) error { count(traffic{}, -1); return nil })
	})
	forward(upstream, client, func(frame []byte) error {
		t, err := trafficOf(frame)
		count(t, 1)
		return err
	})
	responses.Wait()
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.inFlight, client)
}

// forward copies length-prefixed frames until the first error, then closes dst.
func forward(dst, src net.Conn, inspect func(frame []byte) error) {
	defer func() { _ = dst.Close() }()
	for {
		frame := make([]byte, 4)
		if _, err := io.ReadFull(src, frame); err != nil {
			return
		}
		frame = append(frame, make([]byte, binary.BigEndian.Uint32(frame))...)
		if _, err := io.ReadFull(src, frame[4:]); err != nil || inspect(frame[4:]) != nil {
			return
		}
		if _, err := dst.Write(frame); err != nil {
			return
		}
	}
}

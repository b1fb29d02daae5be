package scale

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

// clockConn sends the client's virtual time before each request, which kgo writes in one call.
type clockConn struct{ net.Conn }

func dialWithClock(_ context.Context, network, address string) (net.Conn, error) {
	conn, err := net.Dial(network, address)
	return clockConn{conn}, err
}

func (c clockConn) Write(request []byte) (int, error) {
	if err := binary.Write(c.Conn, binary.BigEndian, time.Now().Unix()); err != nil {
		return 0, err
	}
	return c.Conn.Write(request)
}

// serve returns the address of a broker for dialWithClock. It calls current for each request.
func serve(tb testing.TB, current func(request kmsg.Request, now int64) cluster) string {
	return serveWithClock(tb, clientClock, current)
}

// clock returns the time of the next request on a connection, in Unix seconds.
type clock func(conn io.Reader) (int64, error)

// clientClock reads the time that clockConn sends.
func clientClock(conn io.Reader) (now int64, err error) {
	err = binary.Read(conn, binary.BigEndian, &now)
	return now, err
}

func serveWithClock(tb testing.TB, timeOf clock, current func(request kmsg.Request, now int64) cluster) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				defer conn.Close() // an error shows as a failed poll
				for err == nil {
					err = exchange(conn, timeOf, current)
				}
			}()
		}
	}()
	return listener.Addr().String()
}

func exchange(conn net.Conn, timeOf clock, current func(request kmsg.Request, now int64) cluster) error {
	now, err := timeOf(conn)
	if err != nil {
		return err
	}
	var size int32
	if err := binary.Read(conn, binary.BigEndian, &size); err != nil {
		return err
	}
	in := kbin.Reader{Src: make([]byte, size)}
	if _, err := io.ReadFull(conn, in.Src); err != nil {
		return err
	}
	request := kmsg.RequestForKey(in.Int16())
	request.SetVersion(in.Int16())
	out := kbin.AppendInt32(make([]byte, 4), in.Int32()) // size and correlation ID
	in.NullableString()                                  // client ID
	if request.IsFlexible() {
		kmsg.SkipTags(&in)
		if request.Key() != kmsg.ApiVersions.Int16() {
			out = append(out, 0) // no tags
		}
	}
	if err := request.ReadFrom(in.Src); err != nil {
		return err
	}
	response := current(request, now).respond(request, now, conn.LocalAddr().(*net.TCPAddr).Port)
	if response == nil {
		return fmt.Errorf("unsupported request %T", request)
	}
	response.SetVersion(request.GetVersion())
	out = response.AppendTo(out)
	binary.BigEndian.PutUint32(out, uint32(len(out)-4))
	_, err = conn.Write(out)
	return err
}

func (c cluster) respond(request kmsg.Request, now int64, port int) kmsg.Response {
	switch r := request.(type) {
	case *kmsg.ApiVersionsRequest:
		out := kmsg.NewPtrApiVersionsResponse()
		kversion.Stable().EachMaxKeyVersion(func(key, version int16) {
			out.ApiKeys = append(out.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: key, MaxVersion: version})
		})
		return out
	case *kmsg.MetadataRequest:
		if r.Topics != nil { // brokers only
			c.topics = 0
		}
		return c.metadata(port)
	case *kmsg.ListGroupsRequest:
		return c.listGroups(now)
	case *kmsg.FindCoordinatorRequest: // The exporter looks for the groups that are no longer listed.
		out, broker := kmsg.NewPtrFindCoordinatorResponse(), c.metadata(port).(*kmsg.MetadataResponse).Brokers[0]
		for _, group := range r.CoordinatorKeys {
			out.Coordinators = append(out.Coordinators, kmsg.FindCoordinatorResponseCoordinator{Key: group, NodeID: broker.NodeID, Host: broker.Host, Port: broker.Port})
		}
		return out
	case *kmsg.DescribeGroupsRequest:
		return c.describeGroups(r, now)
	case *kmsg.OffsetFetchRequest:
		return c.offsetFetch(r, now)
	case *kmsg.ListOffsetsRequest:
		return c.listOffsets(r, now)
	case *kmsg.DescribeLogDirsRequest:
		return c.logDirs(now)
	case *kmsg.DescribeConfigsRequest:
		return c.describeConfigs(r)
	}
	return nil
}

// Package wire relays a Kafka connection, so that a test can count or hold requests and change responses.
package wire

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"testing"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Edit changes a response in place. If it returns false, the connection is closed instead.
type Edit func(kmsg.Request, kmsg.Response) bool

// Admit sees a request before the broker does, and may delay it. If it returns false, the connection is closed instead.
type Admit func(kmsg.Request) bool

// AdmitAll passes every request on.
func AdmitAll(kmsg.Request) bool { return true }

// Relay passes on one request at a time, as a broker handles them. It closes both connections when
// either side disconnects or ctx ends.
func Relay(ctx context.Context, t *testing.T, client, broker net.Conn, edit Edit) {
	RelayAdmitted(ctx, t, client, broker, AdmitAll, edit)
}

// RelayAdmitted is like Relay, but shows each request to admit first.
func RelayAdmitted(ctx context.Context, t *testing.T, client, broker net.Conn, admit Admit, edit Edit) {
	var request kmsg.Request // The broker is handling this one.
	onRequest := func(frame []byte) bool {
		var err error
		if request, err = DecodeRequest(frame); err != nil {
			t.Error(err)
		}
		return admit(request)
	}
	onResponse := func(frame []byte) ([]byte, bool) { return editFrame(t, request, frame, edit) }
	RelayFrames(ctx, client, broker, onRequest, onResponse)
}

// RelayFrames is like Relay, but decodes nothing. A frame has no length prefix. onResponse returns the frame for the
// client. If either function returns false, the connection is closed instead.
func RelayFrames(ctx context.Context, client, broker net.Conn, onRequest func([]byte) bool, onResponse func([]byte) ([]byte, bool)) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	context.AfterFunc(ctx, func() { _, _ = client.Close(), broker.Close() })
	requests := make(chan []byte, maxInFlight)
	go func() {
		defer cancel()
		defer close(requests)
		for frame, err := readFrame(client); err == nil; frame, err = readFrame(client) {
			select {
			case requests <- frame:
			case <-ctx.Done():
			}
		}
	}()
	for frame := range requests {
		if !onRequest(frame) || writeFrame(broker, frame) != nil {
			return
		}
		response, err := readFrame(broker)
		if err != nil {
			return
		}
		response, ok := onResponse(response)
		if !ok || writeFrame(client, response) != nil {
			return
		}
	}
}

// maxInFlight requests are read ahead, because an in-memory connection has no buffer.
const maxInFlight = 64

func readFrame(r io.Reader) ([]byte, error) {
	var size uint32
	if err := binary.Read(r, binary.BigEndian, &size); err != nil {
		return nil, err
	}
	frame := make([]byte, size)
	_, err := io.ReadFull(r, frame)
	return frame, err
}

func writeFrame(w io.Writer, frame []byte) error {
	_, err := w.Write(kbin.AppendBytes(nil, frame))
	return err
}

// DecodeRequest decodes a request without its length prefix.
func DecodeRequest(frame []byte) (kmsg.Request, error) {
	r := kbin.Reader{Src: frame}
	request := kmsg.RequestForKey(r.Int16())
	request.SetVersion(r.Int16())
	r.Int32()          // correlation ID
	r.NullableString() // client ID
	if request.IsFlexible() {
		kmsg.SkipTags(&r)
	}
	if err := request.ReadFrom(r.Src); err != nil {
		return request, fmt.Errorf("decode %T: %w", request, err)
	}
	return request, nil
}

func editFrame(t *testing.T, request kmsg.Request, frame []byte, edit Edit) ([]byte, bool) {
	r := kbin.Reader{Src: frame}
	r.Int32() // correlation ID

	if request.Key() == kmsg.ApiVersions.Int16() { // its header is never flexible
		if binary.BigEndian.Uint16(r.Src) != 0 {
			return frame, true // UNSUPPORTED_VERSION, in version 0: the client tries again
		}
	} else if request.IsFlexible() {
		kmsg.SkipTags(&r)
	}
	response, header := request.ResponseKind(), len(frame)-len(r.Src)
	if err := response.ReadFrom(r.Src); err != nil {
		t.Errorf("decode %T: %v", response, err)
	}
	if !edit(request, response) {
		return nil, false
	}
	return response.AppendTo(frame[:header:header]), true
}

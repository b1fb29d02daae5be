package command

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"time"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/internal/jsonstream"
	"kafka-retention-exporter/protect/execute"
)

const (
	// A response may take requestTimeout, and a second more for each minRate bytes that have arrived.
	requestTimeout = 30 * time.Second
	minRate        = 1 << 20
	// maxBusyWait is how long a request is repeated, so that a command still ends if the exporter stays busy.
	maxBusyWait = time.Minute
	// maxResponse limits a response that does not begin as an exporter's.
	maxResponse = 128 * input.MiB
)

// exporterLimits end a response that begins as an exporter's and never ends. Text is enough for ten million pairs.
var exporterLimits = jsonstream.Limits{Text: 8192 * input.MiB, Value: maxResponse, Kept: 1024 * input.MiB}

// exporterBeginning has the first bytes of an exporter's response to check, whatif and plan.
const exporterBeginning = `{"exit":`

var (
	errNotAnExporter  = errors.New("unexpected response: the server is not a kafka-retention-exporter")
	errUnexpectedType = errors.New("the response has fields of an unexpected type; use the same version as the exporter")
)

// target says where a response goes.
type target struct {
	result any
	keep   func(item any) bool // as in jsonstream.Decode; may be nil
	text   io.Writer           // gets a copy of the JSON; may be nil
}

func (t target) decode(res *http.Response) error {
	body, ofExporter, err := bodyOf(res)
	if err == nil && t.text != nil {
		body = io.TeeReader(body, t.text)
	}
	if err == nil {
		err = jsonstream.Decode(body, t.result, exporterLimits, t.keep)
	}
	switch {
	case err == nil:
		return nil
	case errors.Is(err, jsonstream.ErrType):
		return errUnexpectedType
	case errors.Is(err, jsonstream.ErrSyntax) && !ofExporter:
		return errNotAnExporter
	}
	return fmt.Errorf("read the response: %w", err)
}

// bodyOf returns the body of an exporter as it arrives. Any other is read first, up to maxResponse.
func bodyOf(res *http.Response) (body io.Reader, ofExporter bool, err error) {
	buffered := bufio.NewReaderSize(res.Body, 64<<10)
	first, err := buffered.Peek(len(exporterBeginning))
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, false, err
	}
	if string(first) == exporterBeginning {
		return buffered, true, nil
	}
	whole := *res
	whole.Body = io.NopCloser(buffered)
	text, err := input.ReadBody(&whole, maxResponse)
	if errors.Is(err, input.ErrTooLarge) {
		err = fmt.Errorf("%w for a server that is not a kafka-retention-exporter", err)
	}
	return bytes.NewReader(text), false, err
}

// deadline cancels a request whose response is too slow.
type deadline struct {
	io.ReadCloser // the body
	cancel        context.CancelCauseFunc
	timer         *time.Timer
	at            time.Time
}

func withDeadline(ctx context.Context) (context.Context, *deadline) {
	ctx, cancel := context.WithCancelCause(ctx)
	began := time.Now()
	timer := time.AfterFunc(requestTimeout, func() {
		cancel(fmt.Errorf("no complete response within %v", time.Since(began).Truncate(time.Second)))
	})
	return ctx, &deadline{cancel: cancel, timer: timer, at: began.Add(requestTimeout)}
}

// extendedBy returns a body that moves the deadline as it is read.
func (d *deadline) extendedBy(body io.ReadCloser) io.ReadCloser {
	d.ReadCloser = body
	return d
}

// Read never allows more than requestTimeout for the next bytes.
func (d *deadline) Read(p []byte) (int, error) {
	n, err := d.ReadCloser.Read(p)
	d.at = d.at.Add(time.Duration(n) * time.Second / minRate)
	d.timer.Reset(min(time.Until(d.at), requestTimeout))
	return n, err
}

func (d *deadline) stop() {
	d.timer.Stop()
	d.cancel(nil)
}

// statusError is a failed response, with its header Retry-After.
type statusError struct {
	error
	retryAfter string
}

// whileBusy repeats a request for as long as its response says after how many seconds to do so, and returns its last error.
func whileBusy(ctx context.Context, request func() error) error {
	for began := time.Now(); ; {
		err := request()
		failed, _ := errors.AsType[statusError](err)
		seconds, invalid := strconv.ParseUint(failed.retryAfter, 10, 32)
		pause := time.Duration(max(seconds, 1)) * time.Second
		if invalid != nil || time.Since(began)+pause > maxBusyWait {
			return err
		}
		if err := execute.Sleep(ctx, execute.SystemClock{}, pause); err != nil {
			return err
		}
	}
}

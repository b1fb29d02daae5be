package httpcache

import (
	"bufio"
	"io"
	"net/http"
	"time"

	"github.com/klauspost/compress/gzip"
)

const (
	// streamBuffer is how many bytes of a streamed body are sent at once.
	streamBuffer = 64 << 10
	// A client has streamTimeout to receive a body, and a second more for each streamRate bytes before compression.
	streamTimeout = time.Minute
	streamRate    = 1 << 20
)

// Stream sends what render writes while it does so. If render fails, the status is 500 or, if it is too late for
// that, the connection is closed, so that the client cannot take the body for complete.
func Stream(w http.ResponseWriter, req *http.Request, contentType string, render func(io.Writer) error) {
	s := &stream{response: w, body: w, began: time.Now()}
	w.Header().Set("Content-Type", contentType)
	w.Header().Add("Vary", "Accept-Encoding")
	finish := func() error { return nil }
	if acceptsGzip(req) {
		w.Header().Set("Content-Encoding", "gzip")
		zw, _ := gzip.NewWriterLevel(w, gzip.BestSpeed) // the level is valid
		s.body, finish = zw, zw.Close
	}
	if req.Method == http.MethodHead {
		return
	}
	buffered := bufio.NewWriterSize(s, streamBuffer)
	err := render(buffered)
	switch {
	case err == nil:
		_ = buffered.Flush() // these fail only if the client has gone
		_ = finish()
	case s.written == 0:
		w.Header().Del("Content-Encoding")
		http.Error(w, err.Error(), http.StatusInternalServerError)
	case !s.failed:
		panic(http.ErrAbortHandler)
	}
}

// stream writes a body, and moves the write deadline as it grows.
type stream struct {
	response http.ResponseWriter
	body     io.Writer
	began    time.Time
	written  int64
	failed   bool
}

func (s *stream) Write(p []byte) (int, error) {
	s.written += int64(len(p))
	if extra := time.Duration(s.written/streamRate) * time.Second; extra > 0 {
		_ = http.NewResponseController(s.response).SetWriteDeadline(s.began.Add(streamTimeout + extra)) // not every writer has one
	}
	n, err := s.body.Write(p)
	s.failed = err != nil
	return n, err
}

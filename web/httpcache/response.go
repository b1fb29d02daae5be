package httpcache

import (
	"io"
	"net/http"
	"strconv"
	"strings"
)

// ServeUncached sends what render writes, or status 500 if it fails.
func ServeUncached(w http.ResponseWriter, req *http.Request, code int, contentType string, render func(io.Writer) error) {
	body, err := newPrefix(0, render)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	send(w, req, code, contentType, body, nil)
}

// send writes a response whose body ends with tail. Its writes fail only if the client has gone.
func send(w http.ResponseWriter, req *http.Request, code int, contentType string, body *prefix, tail []byte) {
	header := w.Header()
	header.Set("Content-Type", contentType)
	header.Add("Vary", "Accept-Encoding")
	start, size := body.plain, body.sum.size
	if acceptsGzip(req) {
		header.Set("Content-Encoding", "gzip")
		start, size = body.gzipped, int64(len(body.data))
		tail = body.ending(tail)
	}
	header.Set("Content-Length", strconv.FormatInt(size+int64(len(tail)), 10))
	w.WriteHeader(code)
	_, _ = io.Copy(w, start())
	_, _ = w.Write(tail)
}

// acceptsGzip reports whether Accept-Encoding lists gzip without q=0.
func acceptsGzip(r *http.Request) bool {
	for offer := range strings.SplitSeq(r.Header.Get("Accept-Encoding"), ",") {
		coding, parameter, _ := strings.Cut(strings.ReplaceAll(strings.ToLower(offer), " ", ""), ";")
		if coding == "gzip" {
			quality, err := strconv.ParseFloat(strings.TrimPrefix(parameter, "q="), 64)
			return err != nil || quality > 0
		}
	}
	return false
}

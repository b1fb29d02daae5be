package positions

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"time"

	"kafka-retention-exporter/collector/address"
	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
)

// Fetcher reads one source. It is safe for concurrent use.
type Fetcher struct {
	Source
	client   *http.Client
	fileBusy chan struct{} // holds a token while a file is read
	topic    *topicReader  // nil unless Connect is set
}

// NewFetcher returns a fetcher of a validated file or URL source. It opens nothing yet.
func NewFetcher(s Source) *Fetcher {
	// The context sets the timeout. One idle connection is kept between polls.
	return &Fetcher{Source: s, fileBusy: make(chan struct{}, 1), client: &http.Client{Transport: &http.Transport{
		Proxy: http.ProxyFromEnvironment, MaxIdleConns: 1, IdleConnTimeout: 10 * time.Minute,
	}}}
}

// Close closes the reader's connections.
func (r *Fetcher) Close() {
	r.client.CloseIdleConnections()
	if r.topic != nil {
		r.topic.client.Close()
	}
}

// maxClockSkew is how far a source's clock may be ahead. Offsets dated later are rejected, since they would
// not become stale in time.
const maxClockSkew = model.Millis(60_000)

// Read returns the source's current offsets. A source without any is an error.
func (r *Fetcher) Read(ctx context.Context, now func() model.Instant) (Told, error) {
	content, err := r.readSource(ctx, now)
	if err != nil {
		return Told{}, err
	}
	if len(content.Offsets) == 0 {
		return Told{}, fmt.Errorf("read positions: %w", errNoOffsets)
	}
	if readAt := now(); content.At.Sub(readAt) > maxClockSkew {
		return Told{}, fmt.Errorf("read positions: at is %v ahead of this clock", content.At.Sub(readAt).Duration())
	}
	return content, nil
}

func (r *Fetcher) readSource(ctx context.Context, now func() model.Instant) (Told, error) {
	switch {
	case r.topic != nil:
		return r.topic.read(ctx, now())
	case r.File != "":
		return r.readFileContext(ctx, now())
	}
	return r.readURL(ctx, now())
}

// readFileContext returns when ctx ends, even if a network file system blocks the read. Such a read cannot be
// canceled, so at most one is outstanding.
func (r *Fetcher) readFileContext(ctx context.Context, readAt model.Instant) (Told, error) {
	select {
	case r.fileBusy <- struct{}{}:
	default:
		return Told{}, fmt.Errorf("read positions: an earlier read of %s is still blocked", r.File)
	}
	type result struct {
		content Told
		err     error
	}
	done := make(chan result, 1)
	go func() {
		content, err := readPath(r.File, readAt)
		<-r.fileBusy
		done <- result{content, err}
	}()
	select {
	case got := <-done:
		return got.content, got.err
	case <-ctx.Done():
		return Told{}, fmt.Errorf("read positions: %s: %w", r.File, ctx.Err())
	}
}

// readPath reads a file or a Spark checkpoint directory. A checkpoint is where the job resumes, so it
// is current however long ago it was written.
func readPath(path string, readAt model.Instant) (Told, error) {
	info, err := os.Stat(path)
	if hint := input.URLAsPath(path); err != nil && hint != nil {
		return Told{}, fmt.Errorf("read positions: %w", hint)
	}
	if err != nil || !info.IsDir() {
		return readFile(path)
	}
	batch, err := lastSparkBatch(path)
	if err != nil {
		return Told{}, fmt.Errorf("read positions: %w", err)
	}
	content, err := readFile(batch)
	content.At, content.Progressed = readAt, sparkBatchCompleted(batch)
	return content, err
}

// readFile dates the offsets by the file's modification time, unless the content has a time.
func readFile(path string) (content Told, err error) {
	info, err := os.Stat(path)
	if err != nil {
		return content, err
	}
	if !info.Mode().IsRegular() { // opening a FIFO would block
		return content, fmt.Errorf("read positions: %s is not a regular file", path)
	}
	file, err := os.Open(path)
	if err != nil {
		return content, err
	}
	defer func() { _ = file.Close() }()
	if info, err = file.Stat(); err != nil {
		return content, err
	}
	return readDocument(file, model.InstantOf(info.ModTime()))
}

func (r *Fetcher) readURL(ctx context.Context, readAt model.Instant) (content Told, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, r.URL, nil)
	if err != nil {
		return content, errors.New("read positions: invalid URL")
	}
	request.Header.Set("Accept", "application/json")
	response, err := r.client.Do(request)
	if err != nil {
		return content, fmt.Errorf("read positions: %w", address.Failed(r.URL, err))
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return content, fmt.Errorf("read positions: %s returned %s", address.Place(r.URL), response.Status)
	}
	return readDocument(response.Body, readAt)
}

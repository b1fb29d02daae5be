package logstate

import "kafka-retention-exporter/model"

// remoteSize estimates the size of a whole log from its size in object storage. That grows only when a segment is
// uploaded; taken as it is, the records in between would seem to have no bytes, and forecasts would be late.
type remoteSize struct {
	bytes     model.Bytes  // at the previous read
	start     model.Offset // log start at the previous read
	uploaded  model.Offset // high watermark when an upload was last seen
	perOffset float64      // bytes; 0 until the first read of a log with records
}

// whole takes a read and returns the remote bytes plus an estimate of those that await their upload.
func (r *remoteSize) whole(size model.SizeRead, remote model.Bytes) model.Bytes {
	waiting := r.perOffset * float64(max(0, size.EndAfter-r.uploaded))
	deleted := r.perOffset * float64(max(0, size.LogStart-r.start))
	added := float64(remote-r.bytes) + deleted
	if r.perOffset == 0 || added > minUploadShare*min(waiting, deleted) {
		r.uploaded, waiting = size.EndAfter, 0
		r.perOffset = float64(remote) / float64(max(1, size.EndAfter-size.LogStart))
	}
	r.bytes, r.start = remote, size.LogStart
	// The disk also has uploaded segments. It has more than object storage until most of the log is uploaded.
	return max(size.Bytes, remote+model.Bytes(waiting))
}

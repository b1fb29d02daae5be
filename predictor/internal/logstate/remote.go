package logstate

import "kafka-retention-exporter/model"

// remoteSize estimates the size of a whole tiered log from its size in object storage. That size omits the records that
// await their upload, which would make forecasts late. So their bytes are estimated from their number of offsets and
// the mean bytes per offset, which is measured again at each read that shows an upload.
type remoteSize struct {
	bytes     model.Bytes  // This is the log's size in object storage at the previous read.
	start     model.Offset // This is the log start offset at the previous read.
	uploaded  model.Offset // This was the high watermark when a segment was last seen to reach object storage.
	perOffset float64      // This is the mean bytes per offset, or 0 until object storage holds records.
}

// estimateTotal records remote, the size of a tiered log in object storage. It returns that size plus an estimate of
// the bytes that await their upload, or the size on the leader's disk (size.Bytes) if that is larger.
func (r *remoteSize) estimateTotal(size model.SizeRead, remote model.Bytes) model.Bytes {
	// size.EndAfter is the high watermark that was read just after the size.
	waitingBytes := r.perOffset * float64(max(0, size.EndAfter-r.uploaded))
	deletedBytes := r.perOffset * float64(max(0, size.LogStart-r.start))
	addedBytes := float64(remote-r.bytes) + deletedBytes
	// deletedBytes is only an estimate, so the growth must exceed a margin to count as an upload.
	sawUpload := addedBytes > minUploadShare*min(waitingBytes, deletedBytes)
	if sawUpload || r.perOffset == 0 {
		waitingBytes = 0
		r.uploaded = size.EndAfter
		r.perOffset = float64(remote) / float64(max(1, size.EndAfter-size.LogStart))
	}
	r.bytes = remote
	r.start = size.LogStart
	// Uploaded segments stay on the disk for a while, so the local and the remote size must not be added. The local
	// size is the larger one until most of the log is uploaded.
	return max(size.Bytes, remote+model.Bytes(waitingBytes))
}

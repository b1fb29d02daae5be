package logstate

import "kafka-retention-exporter/model"

// remoteSize estimates the size of a whole tiered log from its size in object storage. The remote size grows only when
// a segment is uploaded. Used as it is, the records that await their upload would seem to have no bytes, and forecasts
// would be late. So each read that shows an upload renews the bytes per offset, and the reads in between extrapolate.
type remoteSize struct {
	bytes     model.Bytes  // This is the remote size at the previous read.
	start     model.Offset // This is the log start offset at the previous read.
	uploaded  model.Offset // This is the high watermark at the last read that showed an upload.
	perOffset float64      // The mean bytes per offset are 0 until object storage holds records.
}

// estimateTotal records a read of the remote size. It returns that size plus an estimate of the bytes that await
// their upload, or the size on the leader's disk if that is larger.
func (r *remoteSize) estimateTotal(size model.SizeRead, remote model.Bytes) model.Bytes {
	waitingBytes := r.perOffset * float64(max(0, size.EndAfter-r.uploaded))
	deletedBytes := r.perOffset * float64(max(0, size.LogStart-r.start))
	addedBytes := float64(remote-r.bytes) + deletedBytes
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

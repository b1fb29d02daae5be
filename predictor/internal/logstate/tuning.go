package logstate

const (
	fullShare = 0.95 // of retention.bytes at which a deletion is attributed to it: sizes are a little stale
	// minUploadShare is the share of the deleted bytes by which a remote size must exceed its expected value to show
	// an upload: the deleted bytes are an estimate.
	minUploadShare = 0.25
	spareSettings  = 16 // cached settings beyond two per topic before the cache is cleared
)

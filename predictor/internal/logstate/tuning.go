package logstate

import "kafka-retention-exporter/model"

// maxSavedSizeAge is the age up to which a checkpoint's size replaces a failed read. It covers a restart, but not
// an ACL that was revoked long ago.
const maxSavedSizeAge = model.Millis(900_000)

const (
	fullShare = 0.95 // of retention.bytes at which a deletion is attributed to it: sizes are a little stale
	// minUploadShare is the share of the deleted bytes by which a remote size must exceed its expected value to show
	// an upload: the deleted bytes are an estimate.
	minUploadShare = 0.25
	spareSettings  = 16 // cached settings beyond two per topic before the cache is cleared
)

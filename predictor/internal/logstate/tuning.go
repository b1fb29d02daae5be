package logstate

const (
	// A deletion is attributed to retention.bytes if the log's size is at least fullShare times that limit. The factor
	// is below 1 because the last read of the size is a little out of date.
	fullShare = 0.95
	// A segment counts as uploaded if a tiered log's size in object storage, corrected for deletions, has grown by more
	// than a margin. The margin is minUploadShare times the deleted bytes or the bytes that await their upload,
	// whichever are fewer. It is needed because both amounts are estimates.
	minUploadShare = 0.25
	// spareSettings is how many entries the settings cache may hold beyond two for each topic before it is emptied.
	spareSettings = 16
)

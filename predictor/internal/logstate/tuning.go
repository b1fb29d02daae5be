package logstate

const (
	// fullShare is the share of retention.bytes from which a deletion is attributed to that limit. It is below 1
	// because sizes are a little stale.
	fullShare = 0.95
	// A remote size shows an upload if it exceeds its expected value by minUploadShare of the bytes that were deleted,
	// or of the bytes that await their upload if those are fewer. The margin is needed because both are estimates.
	minUploadShare = 0.25
	// spareSettings is how many entries the settings cache may hold beyond two for each topic before it is emptied.
	spareSettings = 16
)

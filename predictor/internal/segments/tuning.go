package segments

const (
	// MaxBases limits the number of segments tracked per partition, to bound memory. Later segments are estimated
	// coarsely.
	MaxBases = 256

	// An offset is near an estimated base if their distance is at most a segment's length divided by nearBaseDivisor.
	nearBaseDivisor = 30
	// A log's size is extrapolated once more than segment.bytes divided by staleSizeDivisor has arrived since it was
	// read.
	staleSizeDivisor = 4
	// The size of a full segment is uncertain by segment.bytes divided by fullSlackDivisor.
	fullSlackDivisor = 256
	// defaultRecordBytes is the assumed bytes per offset while sizes are unreadable and no segment length is learned.
	defaultRecordBytes = 1000
)

// These shares tell DeleteRecords from retention by how many of the deleted bytes have left the disk. Size reads are
// too inexact to test for exactly none or all.
const (
	// If at most maxFreedShare of the deleted bytes has left the disk, no segment was removed.
	maxFreedShare = 0.25
	// If the deleted bytes that are still on disk are at most maxLeftShare of the deleted and appended bytes, the log
	// start offset is a segment base.
	maxLeftShare = 1.0 / 32
)

// These constants decide when a segment length learned from deletions replaces the topic config. An error is the
// distance from a true segment base to the nearest predicted base, in segments.
const (
	// maxBaseError is the largest error, in segments, at which the topic config still explains a true base.
	maxBaseError = 0.2
	// If the errors of the config and of the learned length differ by less than minErrorGap, a deletion favours neither.
	minErrorGap = 0.05
	// The learned length may replace the config only if the config's mean error is above maxConfigError. A smaller error
	// can come from bytes that no size read has seen.
	maxConfigError = 0.5
	// The learned length replaces the config only if its mean error is more than minLengthGain times smaller.
	minLengthGain = 4
	// A learned length is used after minLengthSamples deletions: one to learn the length, and one to test it.
	minLengthSamples = 2
	// The moving averages cover only maxLengthSamples deletions, so that a change of the length shows soon.
	maxLengthSamples = 4
	// After more than maxMultiples consecutive deletions of several segments, such a deletion counts as one longer
	// segment.
	maxMultiples = 3
)

// These constants apply to the segments that the log cleaner has merged.
const (
	// Until a deletion is seen, a merged segment is assumed to span defaultMergedSpan times retention.ms. Such a segment
	// grows until it expires.
	defaultMergedSpan = 1.3
	// maxMergedSamples is the number of deletions in the moving average of a merged segment's time span.
	maxMergedSamples = 4
)

// These constants give the likely end of a segment, which is its estimated end less a margin.
const (
	// A likely end is given only after minConfirmations consecutive deletions have ended near an estimated base.
	minConfirmations = 2
	// The margin includes the segment's length divided by unevenSizeDivisor, to allow for uneven record sizes.
	unevenSizeDivisor = 16
	// The margin also includes one batch, but at most the segment's length divided by maxBatchDivisor.
	maxBatchDivisor = 4
)

package segments

const (
	// MaxBases limits the number of segments tracked per partition, to bound memory. Later segments are estimated
	// coarsely.
	MaxBases = 256

	// An offset is near an estimated base if their distance is at most a segment's length divided by nearBaseDivisor.
	nearBaseDivisor = 30
	// The bytes appended to a log are extrapolated from its high watermark once the last final size read is out of date
	// by more than segment.bytes divided by staleSizeDivisor.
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
	// A deletion counts as having removed only whole segments if the deleted bytes that are still on disk are at most
	// maxLeftShare times the sum of the bytes deleted and appended between two size reads.
	maxLeftShare = 1.0 / 32
)

// These constants decide when a segment length learned from deletions replaces the topic config. An error is the
// distance from a true segment base to the nearest predicted base, in segments.
const (
	// The topic config counts as having predicted a true segment base if it missed that base by at most maxBaseError
	// times the length of a segment.
	maxBaseError = 0.2
	// A deletion is used to compare the topic config with the learned segment length only if their errors in predicting
	// it differ by at least minErrorGap segments.
	minErrorGap = 0.05
	// The learned segment length is used only if the topic config misses the true segment bases by more than
	// maxConfigError segments on average. A smaller miss can come from inexact size estimates.
	maxConfigError = 0.5
	// The learned length replaces the config only if its mean error is more than minLengthGain times smaller.
	minLengthGain = 4
	// A learned length is used after minLengthSamples deletions: one to learn the length, and one to test it.
	minLengthSamples = 2
	// The moving averages cover only maxLengthSamples deletions, so that a change of the length shows soon.
	maxLengthSamples = 4
	// If more than maxMultiples deletions in a row each seem to span several segments, the learned segment length is
	// taken to be too short. It is then replaced by the length of the last deletion.
	maxMultiples = 3
)

// These constants apply to the segments that the log cleaner has merged.
const (
	// Until a deletion is seen, a segment that the log cleaner has merged is assumed to span defaultMergedSpan times
	// retention.ms. The cleaner keeps merging newer records into such a segment until it expires.
	defaultMergedSpan = 1.3
	// maxMergedSamples is the number of deletions in the moving average of a merged segment's time span.
	maxMergedSamples = 4
)

// These constants give the likely end of a segment, which is its estimated end less a margin.
const (
	// A likely end is given only after minConfirmations consecutive deletions have ended near an estimated base.
	minConfirmations = 2
	// The safety margin before a segment's estimated end includes the segment's length divided by unevenSizeDivisor, to
	// allow for uneven record sizes.
	unevenSizeDivisor = 16
	// The safety margin before a segment's estimated end includes the offsets of one batch, but at most the segment's
	// length divided by maxBatchDivisor.
	maxBatchDivisor = 4
)

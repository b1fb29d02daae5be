package recordsize

const (
	// An estimate needs minDeletions, because a single one may have been DeleteRecords.
	minDeletions = 2
	// Only the last maxDeletions count, so that the estimate follows records that become smaller.
	maxDeletions = 4
	// A deletion is ignored if it implies records that are outlierFactor times as large as by any other. From one segment to the
	// next, the mean size of the records in a log changes less.
	outlierFactor = 1.25
	// A log counts as purged regularly if retention.bytes does not explain regularPurges of its last 16 early deletions.
	regularPurges = 3
	// Records are clearly younger than retention.ms below earlyShare of it. The rest allows for the broker's clock.
	earlyShare = 0.9
	// A deleted segment may be segmentSlack times as large or as small as expected, because sizes and rates vary within a log.
	segmentSlack = 2
	// A guess takes at most maxGuessedSurplus of a log for the segment by which it exceeds retention.bytes.
	maxGuessedSurplus = 0.5
	// An estimate is refuted by a log that keeps refutingShare of retention.bytes and refutingSegments. The broker keeps less than
	// the limit and one segment, and the rest allows for records of different sizes.
	refutingShare    = 1.1
	refutingSegments = 1.5
	// A changed config is read within unreadConfigPolls polls.
	unreadConfigPolls = 3
	// The broker takes up to settlingPolls polls to delete what a lowered retention allows. That is 15 minutes by default.
	settlingPolls = 30
)

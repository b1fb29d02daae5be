// Package whatif says what a change to a topic deletes, and which groups lose unread records by it.
//
// [WhatIf] applies model.Decide with a proposed config to the estimated segments, and compares the
// result with the committed offsets. segment.bytes and segment.ms affect only future rolls. The
// estimate is exact for segments rolled by time once the [Cutoffs] have been looked up. It can be
// one segment off if they roll by size and batch sizes vary. For groups that survive the next
// retention check, WhatIf also looks for later losses and for compaction of unread records.
package whatif

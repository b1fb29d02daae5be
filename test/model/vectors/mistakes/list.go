package mistakes

import "slices"

// All lists the mutants by rule. Most are off by one millisecond, byte or offset; the rest are
// common misconceptions about Kafka.
func All() []Mistake {
	return slices.Concat(timeRule(), sizeRule(), startRule(), highWatermark(), activeSegment(),
		rollBySize(), rollByTime(), rollByIndex(), rollByOffset(), reload())
}

func timeRule() []Mistake {
	in := inFile("time", "model/retention.go")
	return []Mistake{
		in("deletes 1 ms early, at exactly retention.ms", "LargestTimestamp() < oldest {", "LargestTimestamp() <= oldest {"),
		in("deletes 1 ms late", "LargestTimestamp() < oldest {", "LargestTimestamp() < oldest-1 {"),
		in("continues past an unexpired segment", "for stop < reach && segments[stop].LargestTimestamp() < oldest {\n\t\tstop++\n\t}",
			"for i := from; i < reach; i++ {\n\t\tif segments[i].LargestTimestamp() < oldest {\n\t\t\tstop = i + 1\n\t\t}\n\t}"),
		in("retention.ms 0 means no limit", "if limit < 0 {\n\t\treturn stop\n\t}\n\toldest", "if limit <= 0 {\n\t\treturn stop\n\t}\n\toldest"),
		in("retention.ms -1 is a limit", "if limit < 0 {\n\t\treturn stop\n\t}\n\toldest", "if limit < -1 {\n\t\treturn stop\n\t}\n\toldest"),
		in("runs before the size rule", "for i, rule := range release.ruleOrder() {", "for i, rule := range [3]Rule{RuleTime, RuleSize, RuleStart} {"),
		in("runs under compact as well", "case !release.runs(rule, s.Policy):", "case rule != RuleTime && !release.runs(rule, s.Policy):"),
		inFile("time", "model/segment.go")("uses the file's modification time", "return s.Largest", "return s.ModTime"),
		inFile("time", logFile)("uses the last batch, not the largest timestamp",
			"if b.HasTimestamp && (!active.HasTimestamp || b.MaxTimestamp > active.Largest) {", "if b.HasTimestamp {"),
	}
}

func sizeRule() []Mistake {
	in := inFile("size", "model/retention.go")
	return []Mistake{
		in("leaves 1 byte more than the limit", "if after < limit {", "if after <= limit {"),
		in("leaves 1 byte less than the limit", "if after < limit {", "if after < limit-1 {"),
		in("retention.bytes 0 means no limit", "if limit < 0 {\n\t\treturn stop\n\t}\n\tafter", "if limit <= 0 {\n\t\treturn stop\n\t}\n\tafter"),
		in("retention.bytes -2 is a limit", "if limit < 0 {\n\t\treturn stop\n\t}\n\tafter", "if limit < 0 && limit != -2 {\n\t\treturn stop\n\t}\n\tafter"),
		in("does not count the active segment", "TotalSize(segments[from:])", "TotalSize(segments[from:max(from, len(segments)-1)])"),
		in("counts what the start rule has deleted", "TotalSize(segments[from:])", "TotalSize(segments)"),
		in("spares the active segment", "for stop < reach {", "for stop < min(reach, len(segments)-1) {"),
		in("runs under compact as well", "case !release.runs(rule, s.Policy):", "case rule != RuleSize && !release.runs(rule, s.Policy):"),
	}
}

func startRule() []Mistake {
	in := inFile("start", "model/retention.go")
	return []Mistake{
		in("deletes 1 offset late", "segments[stop+1].Base <= start {", "segments[stop+1].Base < start {"),
		in("deletes 1 offset early", "segments[stop+1].Base <= start {", "segments[stop+1].Base <= start+1 {"),
		in("uses a segment's own base", "segments[stop+1].Base <= start {", "segments[stop].Base < start {"),
		in("does not run under compact", "case !release.runs(rule, s.Policy):", "case !s.Policy.Deletes():"),
		in("a check moves the start back to a segment's base", "max(at.Start, Upper(segments, deleted-1, at.End))", "Upper(segments, deleted-1, at.End)"),
		in("a check leaves the start where it was", "max(at.Start, Upper(segments, deleted-1, at.End))", "at.Start"),
		inFile("start", logFile)("DeleteRecords lowers the start", "l.at.Start = max(l.at.Start, start)", "l.at.Start = start"),
		inFile("start", logFile)("DeleteRecords up to the high watermark is refused", "if start > l.at.HighWatermark {", "if start >= l.at.HighWatermark {"),
	}
}

func highWatermark() []Mistake {
	in := inFile("high watermark", "model/retention.go")
	return []Mistake{
		in("must be 1 offset beyond", "at.HighWatermark < Upper(segments, i, at.End)", "at.HighWatermark <= Upper(segments, i, at.End)"),
		in("may be 1 offset short", "at.HighWatermark < Upper(segments, i, at.End)", "at.HighWatermark+1 < Upper(segments, i, at.End)"),
		in("need only have reached the segment", "at.HighWatermark < Upper(segments, i, at.End)", "at.HighWatermark < segments[i].Base"),
		in("does not count", "at.HighWatermark < Upper(segments, i, at.End)", "false"),
		inFile("high watermark", logFile)("never falls", "min(max(o, l.at.Start), l.at.End)", "min(max(o, l.at.HighWatermark), l.at.End)"),
	}
}

func activeSegment() []Mistake {
	in := inFile("active segment", "model/retention.go")
	return []Mistake{
		in("is deleted when empty", "&& segments[n-1].Size == 0 {", "&& segments[n-1].Size < 0 {"),
		in("is never deleted", "&& segments[n-1].Size == 0 {", "&& segments[n-1].Size >= 0 {"),
		in("is deleted by the start rule too", "stop+1 < len(segments) && segments[stop+1].Base <= start {", "Upper(segments, stop, start) <= start {"),
		in("is not replaced when everything is deleted", "verdict.Roll = deleted == len(segments)", "verdict.Deleted = min(deleted, len(segments)-1)"),
		inFile("active segment", logFile)("is replaced 1 offset beyond the log end", "l.roll(now, l.at.End)", "l.roll(now, l.at.End+1)"),
	}
}

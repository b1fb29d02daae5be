package oracle;

import java.util.List;

/** The state of a log after a step. */
record State(long start, long end, long highWatermark, List<Segment> segments) {

    /** One segment; {@code timestamp} is the largest record timestamp in ms, -1 when the segment holds none. */
    record Segment(long base, long bytes, long timestamp) {}

    Segment active() {
        return segments.get(segments.size() - 1);
    }

    boolean isActive(int i) {
        return i == segments.size() - 1;
    }

    /** The exclusive end of segment i, which the high watermark must reach before the segment can be deleted. */
    long upper(int i) {
        return isActive(i) ? end : segments.get(i + 1).base();
    }

    /** The bytes after segment i, or the whole size for -1. */
    long bytesAfter(int i) {
        long sum = 0;
        for (int j = i + 1; j < segments.size(); j++) {
            sum += segments.get(j).bytes();
        }
        return sum;
    }
}

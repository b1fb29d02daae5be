package oracle;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Counts the boundaries and roll causes that a run covers. */
final class Tally {
    enum Roll { BYTES, TIME, OFFSET_INDEX, TIME_INDEX, RELATIVE_OFFSET, RETENTION_CHECK }

    enum Boundary { TIME, SIZE, HIGH_WATERMARK, START }

    long logs;
    long steps;
    long checks;
    long boundaryChecks;
    long deleted;
    final long[] rolls = new long[Roll.values().length];
    final long[] boundaries = new long[Boundary.values().length];

    void add(Tally other) {
        logs += other.logs;
        steps += other.steps;
        checks += other.checks;
        boundaryChecks += other.boundaryChecks;
        deleted += other.deleted;
        for (int i = 0; i < rolls.length; i++) {
            rolls[i] += other.rolls[i];
        }
        for (int i = 0; i < boundaries.length; i++) {
            boundaries[i] += other.boundaries[i];
        }
    }

    void roll(Roll cause) {
        rolls[cause.ordinal()]++;
    }

    /** Counts a retention check before it runs. It is a boundary check if any rule is within one unit of its limit. */
    void check(State state, Settings settings, long now) {
        boolean[] near = new boolean[boundaries.length];
        for (int i = 0; i < state.segments().size(); i++) {
            State.Segment s = state.segments().get(i);
            if (settings.timeRule() && s.timestamp() >= 0 && within(now - s.timestamp() - settings.retentionMs(), 0, 1)) {
                near[Boundary.TIME.ordinal()] = true;
            }
            if (settings.sizeRule() && within(state.bytesAfter(i) - settings.retentionBytes(), -1, 1)) {
                near[Boundary.SIZE.ordinal()] = true;
            }
            // A high watermark at the log end is the ordinary case, not a boundary.
            long ahead = state.highWatermark() - state.upper(i);
            if (ahead == -1 || ahead == 0 && !state.isActive(i)) {
                near[Boundary.HIGH_WATERMARK.ordinal()] = true;
            }
            if (!state.isActive(i) && within(state.start() - state.upper(i), -1, 0)) {
                near[Boundary.START.ordinal()] = true;
            }
        }
        checks++;
        boolean any = false;
        for (int i = 0; i < near.length; i++) {
            any |= near[i];
            boundaries[i] += near[i] ? 1 : 0;
        }
        boundaryChecks += any ? 1 : 0;
    }

    private static boolean within(long value, long low, long high) {
        return value >= low && value <= high;
    }

    String rollsText() {
        List<String> parts = new ArrayList<>();
        for (Roll r : Roll.values()) {
            parts.add(label(r) + " " + rolls[r.ordinal()]);
        }
        return String.join(", ", parts);
    }

    String boundariesText() {
        List<String> parts = new ArrayList<>();
        for (Boundary e : Boundary.values()) {
            parts.add(label(e) + " " + boundaries[e.ordinal()]);
        }
        return String.join(", ", parts);
    }

    private static String label(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}

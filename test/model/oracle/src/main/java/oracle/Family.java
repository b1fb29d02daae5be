package oracle;

import java.util.Locale;

/** A family of logs stresses one part of the rules by weighting the operations and boundaries. */
enum Family {
    TIME(new int[] {20, 12, 0, 1, 2, 1}, new int[] {9, 6, 1, 0, 0, 2}, 0.15),
    SIZE(new int[] {20, 12, 0, 1, 2, 1}, new int[] {0, 1, 14, 0, 0, 2}, 0.15),
    BOTH(new int[] {20, 12, 0, 1, 2, 1}, new int[] {4, 4, 6, 1, 0, 1}, 0.15),
    ROLL(new int[] {30, 4, 0, 0, 3, 2}, new int[] {1, 1, 2, 1, 0, 2}, 0.60),
    START(new int[] {20, 10, 1, 8, 2, 1}, new int[] {1, 1, 2, 1, 10, 1}, 0.10),
    HW(new int[] {18, 10, 7, 1, 2, 1}, new int[] {3, 3, 4, 10, 1, 1}, 0.10),
    POLICY(new int[] {18, 10, 0, 3, 6, 1}, new int[] {3, 3, 4, 1, 3, 1}, 0.10),
    DISORDER(new int[] {22, 12, 0, 1, 2, 1}, new int[] {7, 5, 3, 0, 1, 1}, 0.15),
    ZERO(new int[] {20, 12, 3, 1, 5, 1}, new int[] {4, 0, 0, 3, 1, 6}, 0.10),
    RELOAD(new int[] {20, 8, 0, 2, 2, 9}, new int[] {3, 3, 3, 1, 2, 2}, 0.25),
    MIXED(new int[] {20, 10, 3, 3, 4, 2}, new int[] {3, 3, 3, 3, 3, 1}, 0.25);

    /** Weights of append, retention check, high watermark, DeleteRecords, config change and reload. */
    final int[] operations;
    /**
     * Weights of the boundary set up before a check: clock, retention.ms, retention.bytes, high watermark, start,
     * none.
     */
    final int[] boundaries;
    /** Fraction of appends at a roll boundary. */
    final double rolls;

    Family(int[] operations, int[] boundaries, double rolls) {
        this.operations = operations;
        this.boundaries = boundaries;
        this.rolls = rolls;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Fraction of logs written as a follower: batches keep their offsets, gaps and timestamps. */
    double followers() {
        return switch (this) {
            case ROLL -> 0.45;
            case MIXED -> 0.30;
            case HW, START, RELOAD -> 0.20;
            default -> 0.05;
        };
    }

    /** Fraction of logs with indexes small enough to fill up. */
    double smallIndexes() {
        return switch (this) {
            case ROLL, RELOAD -> 0.5;
            case MIXED -> 0.4;
            default -> 0.03;
        };
    }

    /** Fraction of logs with batches that have no timestamps; see FileTimeFallback. */
    double missingTimestamps() {
        return switch (this) {
            case ROLL, SIZE, START, ZERO, RELOAD, DISORDER, MIXED -> 0.15;
            default -> 0;
        };
    }

    /** Whether index configs change. An open segment keeps the old values until a reload. */
    boolean changesIndexes() {
        return this == ROLL || this == RELOAD || this == MIXED;
    }

    boolean changesPolicy() {
        return this == POLICY || this == MIXED;
    }
}

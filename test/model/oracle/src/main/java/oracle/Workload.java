package oracle;

/**
 * The initial config of a log and the parameters of its workload.
 *
 * @param tick the time scale in ms
 * @param flat all batches have the same timestamp, so that the offset index fills before the time index
 */
record Workload(long now, long tick, Settings settings, boolean follower, boolean missingTimestamps, boolean flat) {
    private static final long WEEK = 604_800_000L;
    private static final long HOUR = 3_600_000L;

    static Workload of(Family family, Rng rng, boolean emptyPolicyAllowed) {
        // The clock starts either soon after the epoch, so that timestamps near 0 matter, or today.
        long now = rng.chance(0.2) ? rng.between(1_000_000L, 2_000_000L)
                : 1_700_000_000_000L + rng.between(0, 40_000_000_000L);
        long tick = rng.pick(2, 20, 1000, 60_000, HOUR, 24 * HOUR);
        boolean missingTimestamps = rng.chance(family.missingTimestamps());
        boolean follower = rng.chance(family.followers());
        int segmentBytes = (int) rng.pick(300, 500, 700, 1000, 1500, 2500, 4096);
        boolean small = rng.chance(family.smallIndexes());
        boolean flat = small && rng.chance(0.35);
        Settings settings = new Settings(
                policy(family, rng, emptyPolicyAllowed),
                missingTimestamps ? -1 : retentionMs(family, rng, tick),
                retentionBytes(family, rng, segmentBytes),
                small && rng.chance(flat ? 1 : 0.5) ? (int) rng.pick(4096, 16384) : segmentBytes,
                segmentMs(family, rng, tick),
                !missingTimestamps && family != Family.DISORDER && rng.chance(0.25) ? "LogAppendTime" : "CreateTime",
                small || rng.chance(0.2) ? (int) rng.pick(0, 1, 50, 100, 200, flat ? 0 : 512) : 4096,
                flat ? (int) rng.pick(36, 48) : small ? smallIndex(rng) : rng.chance(0.1) ? 10_485_760 : 4096);
        return new Workload(now, tick, settings, follower, missingTimestamps, flat);
    }

    /** Returns a segment.index.bytes for a few entries. 12 is always full; with less, Kafka cannot close a segment. */
    static int smallIndex(Rng rng) {
        return rng.chance(0.3) ? rng.between(12, 40) : (int) rng.pick(24, 36, 48, 60, 100);
    }

    static String policy(Family family, Rng rng, boolean emptyPolicyAllowed) {
        if (family.changesPolicy()) {
            return switch (rng.weighted(4, 3, 3, emptyPolicyAllowed ? 2 : 0)) {
                case 0 -> "delete";
                case 1 -> "compact,delete";
                case 2 -> "compact";
                default -> "";
            };
        }
        return rng.chance(0.9) ? "delete" : "compact,delete";
    }

    static long retentionMs(Family family, Rng rng, long tick) {
        boolean on = switch (family) {
            case SIZE -> rng.chance(0.1);
            case ROLL, START, HW -> rng.chance(0.5);
            default -> rng.chance(0.95);
        };
        if (!on) {
            return -1;
        }
        if (family == Family.ZERO) {
            return rng.pick(0, 0, 0, -1, 1, 2);
        }
        return switch (rng.weighted(10, 10, 1, 1)) {
            case 0 -> tick * rng.between(1, 30);
            case 1 -> rng.between(1, tick * 30);
            case 2 -> 0;
            default -> rng.pick(Long.MAX_VALUE, Long.MAX_VALUE - 1, 1L << 62, 1L << 53);
        };
    }

    static long retentionBytes(Family family, Rng rng, int segmentBytes) {
        boolean on = switch (family) {
            case TIME, DISORDER -> rng.chance(0.1);
            case ROLL, START, RELOAD -> rng.chance(0.4);
            default -> rng.chance(0.9);
        };
        if (!on) {
            return rng.chance(0.8) ? -1 : rng.pick(-2, -7, Long.MIN_VALUE);
        }
        if (family == Family.ZERO) {
            return rng.pick(0, 0, 0, 1, 2, -1, -7);
        }
        return switch (rng.weighted(20, 1, 1)) {
            case 0 -> rng.between(1L, segmentBytes * 6L);
            case 1 -> 0;
            default -> rng.pick(Long.MAX_VALUE, Long.MAX_VALUE - 1);
        };
    }

    static long segmentMs(Family family, Rng rng, long tick) {
        double shortFraction = family == Family.ROLL ? 0.6 : 0.35;
        if (rng.chance(shortFraction)) {
            return rng.between(1L, tick * 12);
        }
        return rng.chance(0.95) ? WEEK : Long.MAX_VALUE;
    }
}

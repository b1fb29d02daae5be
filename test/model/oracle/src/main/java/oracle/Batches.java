package oracle;

/** Generates random batches for one log. */
final class Batches {
    private static final long YEAR = 31_536_000_000L;
    /** Upper bound on the size of a batch with one empty record. */
    private static final int SMALLEST = 80;

    private final Kafka kafka;
    private final Rng rng;
    private final Family family;
    private final Workload workload;

    Batches(Kafka kafka, Rng rng, Family family, Workload workload) {
        this.kafka = kafka;
        this.rng = rng;
        this.family = family;
        this.workload = workload;
    }

    /** Returns a random batch that fits in a segment. */
    Batch any(Driver driver) {
        return withTimestamp(driver, timestamp(driver));
    }

    /** Returns a random batch with the given largest timestamp. */
    Batch withTimestamp(Driver driver, long maxTimestamp) {
        long base = 0;
        if (workload.follower()) {
            base = driver.state().end() + gap();
        }
        return build(driver, base, maxTimestamp, records());
    }

    /** Returns a follower batch whose last offset is last, which must be at or above the log end. */
    Batch endingAt(Driver driver, long last) {
        int count = records();
        long base = Math.max(driver.state().end(), last - rng.between(count - 1, count + 3));
        return build(driver, base, timestamp(driver), (int) Math.max(1, Math.min(count, last - base + 1)), last);
    }

    private Batch build(Driver driver, long base, long maxTimestamp, int count) {
        // A compacted batch spans more offsets than it has records.
        boolean holes = workload.follower() && count > 1 && rng.chance(0.2);
        return build(driver, base, maxTimestamp, count, base + count - 1 + (holes ? rng.between(1, 40) : 0));
    }

    private Batch build(Driver driver, long base, long maxTimestamp, int count, long last) {
        int limit = driver.settings().segmentBytes();
        long[] offsets = new long[count];
        long[] timestamps = new long[count];
        int[] sizes = new int[count];
        int highest = rng.between(0, count - 1);
        int budget = Math.min(rng.chance(0.1) ? limit : Math.min(limit / 2, 600), 3500);
        for (int i = 0; i < count; i++) {
            offsets[i] = base + i;
            timestamps[i] = maxTimestamp < 0 || i == highest ? maxTimestamp : Math.max(0, maxTimestamp - rng.between(0, workload.tick() * 2));
            sizes[i] = rng.between(0, Math.max(0, (budget - SMALLEST) / count));
        }
        if (count > 1) {
            offsets[count - 1] = last;
        } else {
            offsets[0] = last;
        }
        Object records = kafka.batch(offsets, timestamps, sizes);
        int bytes = kafka.bytes(records);
        if (bytes > limit) {
            return smallest(workload.follower() ? last : base, maxTimestamp);
        }
        return new Batch(records, bytes, workload.follower(), maxTimestamp);
    }

    private Batch smallest(long offset, long timestamp) {
        Object records = kafka.batch(new long[] {offset}, new long[] {timestamp}, new int[] {0});
        return new Batch(records, kafka.bytes(records), workload.follower(), timestamp);
    }

    private int records() {
        return rng.chance(0.5) ? 1 : rng.between(2, rng.chance(0.8) ? 7 : 25);
    }

    private long gap() {
        if (rng.chance(0.8)) {
            return 0;
        }
        return rng.chance(0.9) ? rng.between(1, 60) : rng.pick(1L << 31, (1L << 31) - 1, 1L << 32, 3L << 32);
    }

    private long timestamp(Driver driver) {
        long now = driver.now();
        long tick = workload.tick();
        if (workload.missingTimestamps() && rng.chance(0.6)) {
            return -1;
        }
        if (workload.flat()) {
            return workload.now();
        }
        return family == Family.DISORDER || family == Family.MIXED && rng.chance(0.3)
                ? disordered(driver, now, tick) : ordinary(now, tick);
    }

    private long ordinary(long now, long tick) {
        return switch (rng.weighted(70, 20, 6, 4)) {
            case 0 -> now;
            case 1 -> Math.max(0, now - rng.between(0, tick * 4));
            case 2 -> now + rng.between(1, tick * 4);
            default -> rng.between(0, 1000);
        };
    }

    private long disordered(Driver driver, long now, long tick) {
        long span = Math.min(Math.max(driver.settings().retentionMs(), tick), tick * 40);
        return switch (rng.weighted(25, 35, 25, 5, 5, 5)) {
            case 0 -> now;
            case 1 -> Math.max(0, now - rng.between(0, span * 2));
            case 2 -> now + rng.between(1, span * 2);
            case 3 -> now + YEAR * rng.between(1, 200);
            case 4 -> rng.between(0, 2);
            default -> Math.max(0, now - span + rng.between(-1, 1));
        };
    }
}

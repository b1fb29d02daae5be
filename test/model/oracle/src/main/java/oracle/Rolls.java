package oracle;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/** Appends batches within one byte, millisecond or offset of a roll. */
final class Rolls {
    private final Driver driver;
    private final Rng rng;
    private final Family family;
    private final Workload workload;
    private final Batches batches;

    Rolls(Driver driver, Rng rng, Family family, Workload workload, Batches batches) {
        this.driver = driver;
        this.rng = rng;
        this.family = family;
        this.workload = workload;
        this.batches = batches;
    }

    void append(Driver.HighWatermark then) throws IOException {
        switch (rng.weighted(5, 5, workload.follower() ? 4 : 0, family.changesIndexes() ? 3 : 0)) {
            case 0 -> bySize(then);
            case 1 -> byTime(then);
            case 2 -> byOffset(then);
            default -> byIndex(then);
        }
    }

    /** Sets segment.bytes to the size after the append, give or take one, and usually restores it. */
    private void bySize(Driver.HighWatermark then) throws IOException {
        Batch batch = batches.any(driver);
        int before = driver.settings().segmentBytes();
        long boundary = driver.state().active().bytes() + batch.bytes() + rng.between(-1, 1);
        driver.configure(Settings.SEGMENT_BYTES, (int) Math.max(boundary, batch.bytes()));
        driver.append(batch, then);
        if (rng.chance(0.8)) {
            driver.configure(Settings.SEGMENT_BYTES, before);
        }
    }

    private void byTime(Driver.HighWatermark then) throws IOException {
        boolean byClock = driver.firstTimestamp() < 0 || driver.settings().logAppendTime() && !workload.follower();
        if (byClock) {
            waitForRoll();
            driver.append(batches.any(driver), then);
            return;
        }
        long timestamp = driver.firstTimestamp() + driver.settings().segmentMs() + rng.between(0, 1);
        boolean far = timestamp < 0 || timestamp > driver.now() + workload.tick() * 100;
        if (far) {
            timestamp = Math.max(driver.now(), driver.firstTimestamp() + 2);
            driver.configure(Settings.SEGMENT_MS, timestamp - driver.firstTimestamp() - rng.between(0, 1));
        }
        driver.append(batches.withTimestamp(driver, timestamp), then);
    }

    /**
     * Moves the clock to the time roll of a segment that ages by the broker's clock, or changes segment.ms if too far.
     */
    private void waitForRoll() throws IOException {
        long from = driver.firstTimestamp() >= 0 ? driver.firstTimestamp() : driver.created();
        long boundary = from + driver.settings().segmentMs() + rng.between(0, 1);
        if (boundary >= driver.now() && boundary <= driver.now() + workload.tick() * 100) {
            driver.moveTo(boundary);
            return;
        }
        long waited = driver.now() - from - rng.between(0, 1);
        if (waited >= 1) {
            driver.configure(Settings.SEGMENT_MS, waited);
        }
    }

    /**
     * Starts a segment with tiny indexes whose second batch just gets, or just misses, an index entry, and appends a
     * few more batches.
     */
    private void byIndex(Driver.HighWatermark then) throws IOException {
        Settings before = driver.settings();
        Batch first = batches.any(driver);
        Map<String, Object> tight = new LinkedHashMap<>();
        tight.put(Settings.SEGMENT_BYTES, first.bytes());
        tight.put(Settings.INDEX_INTERVAL_BYTES, first.bytes() - rng.between(0, 1));
        tight.put(Settings.SEGMENT_INDEX_BYTES, (int) rng.pick(24, 36));
        driver.configure(tight);
        driver.append(first, then);
        Map<String, Object> roomy = new LinkedHashMap<>();
        roomy.put(Settings.SEGMENT_BYTES, 16384);
        roomy.put(Settings.INDEX_INTERVAL_BYTES, before.indexIntervalBytes());
        roomy.put(Settings.SEGMENT_INDEX_BYTES, before.segmentIndexBytes());
        driver.configure(roomy);
        for (int left = rng.between(2, 3); left > 0; left--) {
            driver.append(batches.any(driver), then);
        }
        driver.configure(Settings.SEGMENT_BYTES, before.segmentBytes());
    }

    private void byOffset(Driver.HighWatermark then) throws IOException {
        long last = driver.state().active().base() + Integer.MAX_VALUE + rng.between(0, 1);
        if (last < driver.state().end()) {
            driver.append(batches.any(driver), then);
            return;
        }
        driver.append(batches.endingAt(driver, last), then);
    }
}

package oracle;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/** Runs a few dozen random steps on one log, chosen by its family and its current state. */
final class Schedule {
    private final Family family;
    private final Rng rng;
    private final Workload workload;
    private final Driver driver;
    private final Batches batches;
    private final Rolls rolls;
    private final Boundaries boundaries;
    private final boolean emptyPolicyAllowed;

    Schedule(Kafka kafka, Family family, Rng rng, Workload workload, Driver driver, boolean emptyPolicyAllowed) {
        this.family = family;
        this.rng = rng;
        this.workload = workload;
        this.driver = driver;
        this.emptyPolicyAllowed = emptyPolicyAllowed;
        batches = new Batches(kafka, rng, family, workload);
        rolls = new Rolls(driver, rng, family, workload, batches);
        boundaries = new Boundaries(driver, rng, family, workload);
    }

    void run() throws IOException {
        int goal = rng.between(28, 52);
        while (driver.steps() < goal) {
            advanceClock();
            switch (rng.weighted(family.operations)) {
                case 0 -> appends();
                case 1 -> checks();
                case 2 -> highWatermark();
                case 3 -> deleteRecords();
                case 4 -> settings();
                default -> reload();
            }
        }
    }

    private void advanceClock() {
        if (rng.chance(0.4)) {
            return;
        }
        long most = workload.tick() * (rng.chance(0.05) ? 40 : 2);
        driver.moveTo(driver.now() + rng.between(1, most));
    }

    private void appends() throws IOException {
        for (int left = rng.between(1, 3); left > 0; left--) {
            if (rng.chance(family.rolls)) {
                rolls.append(highWatermarkThen());
            } else {
                driver.append(batches.any(driver), highWatermarkThen());
            }
        }
    }

    /** Chooses the high watermark after an append. It usually keeps up, but lags about half the time in family hw. */
    private Driver.HighWatermark highWatermarkThen() {
        double keepsUp = family == Family.HW ? 0.45 : family == Family.MIXED ? 0.7 : 0.93;
        if (!rng.chance(keepsUp)) {
            return null;
        }
        if (rng.chance(0.9)) {
            return (before, appended) -> appended.end();
        }
        return (before, appended) -> rng.between(Math.max(appended.start(), Math.min(before.end(), appended.end())), appended.end());
    }

    private void checks() throws IOException {
        boundaries.prepare();
        if (rng.chance(0.3)) {
            boundaries.prepare();
        }
        check();
        if (rng.chance(0.25)) {
            // Repeat the check, at the same time or 1 ms later.
            driver.moveTo(driver.now() + rng.between(0, 1));
            check();
        }
    }

    private void check() throws IOException {
        if (FileTimeFallback.reachable(driver.state(), driver.settings(), driver.now())) {
            driver.configure(Settings.RETENTION_MS, -1L);
        }
        driver.check();
    }

    private void highWatermark() throws IOException {
        State state = driver.state();
        long offset = rng.chance(0.4) ? state.end() : rng.between(state.start(), state.end());
        driver.highWatermark(offset);
    }

    private void deleteRecords() throws IOException {
        if (driver.settings().cleanupPolicy().equals("compact")) {
            return;
        }
        State state = driver.state();
        long below = Math.max(0, state.start() - rng.between(0, 5));
        driver.deleteRecords(rng.chance(0.2) ? below : rng.between(state.start(), state.highWatermark()));
    }

    private void settings() throws IOException {
        Map<String, Object> changes = new LinkedHashMap<>();
        for (int left = rng.chance(0.12) ? 2 : 1; left > 0; left--) {
            change(changes);
        }
        driver.configure(changes);
    }

    private void change(Map<String, Object> changes) {
        long tick = workload.tick();
        int segmentBytes = (int) rng.pick(200, 300, 500, 700, 1000, 1500, 2500, 4096);
        switch (rng.weighted(3, 3, 2, 2, family.changesPolicy() ? 5 : 0, family.changesIndexes() ? 4 : 0)) {
            case 0 -> changes.put(Settings.RETENTION_MS, Workload.retentionMs(family, rng, tick));
            case 1 -> changes.put(Settings.RETENTION_BYTES, Workload.retentionBytes(family, rng, driver.settings().segmentBytes()));
            case 2 -> changes.put(Settings.SEGMENT_BYTES, segmentBytes);
            case 3 -> changes.put(Settings.SEGMENT_MS, Workload.segmentMs(family, rng, tick));
            case 4 -> changes.put(Settings.CLEANUP_POLICY, Workload.policy(family, rng, emptyPolicyAllowed));
            default -> changesIndex(changes);
        }
    }

    private void changesIndex(Map<String, Object> changes) {
        if (rng.chance(0.5)) {
            changes.put(Settings.SEGMENT_INDEX_BYTES, rng.chance(0.8) ? Workload.smallIndex(rng) : 4096);
        } else {
            changes.put(Settings.INDEX_INTERVAL_BYTES, (int) rng.pick(0, 1, 50, 100, 200, 512, 4096));
        }
    }

    /** Reloads the log, often followed by a check or an append whose result the reload can affect. */
    private void reload() throws IOException {
        if (family.changesIndexes() && rng.chance(0.3)) {
            reloadWithOtherIndexes();
            return;
        }
        driver.reload();
        switch (rng.weighted(2, 1, 2)) {
            case 0 -> appends();
            case 1 -> checks();
            default -> { }
        }
    }

    /** Changes both index configs, so that the reload affects when the active segment's indexes fill up. */
    private void reloadWithOtherIndexes() throws IOException {
        Map<String, Object> changes = new LinkedHashMap<>();
        changes.put(Settings.SEGMENT_BYTES, 16384);
        changes.put(Settings.INDEX_INTERVAL_BYTES, (int) rng.pick(0, 100, 4096));
        changes.put(Settings.SEGMENT_INDEX_BYTES, (int) rng.pick(24, 36, 48));
        driver.configure(changes);
        driver.reload();
        appends();
        appends();
    }
}

package oracle;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Puts a log within one unit of a rule's limit before a retention check. */
final class Boundaries {
    private final Driver driver;
    private final Rng rng;
    private final Family family;
    private final Workload workload;

    Boundaries(Driver driver, Rng rng, Family family, Workload workload) {
        this.driver = driver;
        this.rng = rng;
        this.family = family;
        this.workload = workload;
    }

    void prepare() throws IOException {
        switch (rng.weighted(family.boundaries)) {
            case 0 -> clock();
            case 1 -> age();
            case 2 -> cap();
            case 3 -> highWatermark();
            case 4 -> start();
            default -> { }
        }
    }

    /** Waits until a segment is as old as retention.ms allows, or 1 ms more. */
    private void clock() {
        State.Segment s = timestamped();
        long limit = driver.settings().retentionMs();
        if (s == null || limit < 0 || limit > Long.MAX_VALUE - s.timestamp() - 2) {
            return;
        }
        long instant = s.timestamp() + limit + (rng.chance(0.85) ? rng.between(0, 1) : rng.pick(-1, 2));
        if (instant >= driver.now() && instant - driver.now() <= workload.tick() * 100) {
            driver.moveTo(instant);
        }
    }

    /** Sets retention.ms to a segment's age, or 1 ms less. */
    private void age() throws IOException {
        State.Segment s = timestamped();
        if (s == null) {
            return;
        }
        long age = driver.now() - s.timestamp() - (rng.chance(0.85) ? rng.between(0, 1) : rng.pick(-1, 2));
        if (age >= 0) {
            driver.configure(Settings.RETENTION_MS, age);
        }
    }

    /** Sets retention.bytes to the bytes after a segment, give or take one. */
    private void cap() throws IOException {
        State state = driver.state();
        long behind = state.bytesAfter(rng.between(-1, state.segments().size() - 1));
        driver.configure(Settings.RETENTION_BYTES, Math.max(0, behind + rng.between(-1, 1)));
    }

    /** Sets the high watermark to a segment's exclusive end, or one less. */
    private void highWatermark() throws IOException {
        State state = driver.state();
        long offset = state.upper(segment(state)) - rng.between(0, 1);
        driver.highWatermark(Math.min(Math.max(offset, state.start()), state.end()));
    }

    /** Raises the log start to a segment base, give or take one. Brokers reject that under cleanup.policy=compact. */
    private void start() throws IOException {
        State state = driver.state();
        if (driver.settings().cleanupPolicy().equals("compact")) {
            return;
        }
        long offset = state.upper(segment(state)) + rng.between(-1, 1);
        driver.deleteRecords(Math.min(Math.max(offset, 0), state.highWatermark()));
    }

    private int segment(State state) {
        return rng.between(0, state.segments().size() - 1);
    }

    private State.Segment timestamped() {
        List<State.Segment> timestamped = new ArrayList<>();
        for (State.Segment s : driver.state().segments()) {
            if (s.timestamp() >= 0) {
                timestamped.add(s);
            }
        }
        return timestamped.isEmpty() ? null : timestamped.get(rng.between(0, timestamped.size() - 1));
    }
}

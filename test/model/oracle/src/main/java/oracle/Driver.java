package oracle;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.storage.internals.log.LogAppendInfo;

/** Applies steps to one log, records them, and tracks the resulting state and config. */
final class Driver {
    private final LogUnderTest log;
    private final Recorder recorder;
    private final Tally tally;
    private final MockClock clock;
    private Settings settings;
    private State state;
    private long firstTimestamp = -1;
    private long created;
    private int indexBytes;

    Driver(LogUnderTest log, Recorder recorder, Tally tally, MockClock clock, Settings settings) throws IOException {
        this.log = log;
        this.recorder = recorder;
        this.tally = tally;
        this.clock = clock;
        this.settings = settings;
        state = log.state();
        created = clock.milliseconds();
        indexBytes = settings.segmentIndexBytes();
    }

    State state() {
        return state;
    }

    Settings settings() {
        return settings;
    }

    long now() {
        return clock.milliseconds();
    }

    int steps() {
        return recorder.count();
    }

    /** Largest timestamp of the active segment's first batch, from which segment.ms counts; -1 if it has none. */
    long firstTimestamp() {
        return firstTimestamp;
    }

    /** When the active segment was created or loaded. segment.ms counts from here if there is no first timestamp. */
    long created() {
        return created;
    }

    /** Moves the clock, except before the first step: the replay creates its log at that step's time. */
    void moveTo(long instant) {
        if (steps() > 0) {
            clock.moveTo(instant);
        }
    }

    /** Appends a batch; the high watermark is set afterwards, unless then is null. */
    void append(Batch batch, HighWatermark then) throws IOException {
        State before = state;
        LogAppendInfo info = log.append(batch);
        State appended = log.state();
        Map<String, Object> step = step("append");
        step.put("base", info.firstOffset());
        step.put("last", info.lastOffset());
        step.put("bytes", total(appended) - total(before));
        step.put("max_ts", info.maxTimestamp());
        if (then != null) {
            long offset = then.after(before, appended);
            step.put("hw", offset);
            log.highWatermark(offset);
        }
        countRoll(before, appended, batch, info);
        record(step);
        if (state.active().bytes() == batch.bytes()) {
            firstTimestamp = info.maxTimestamp();
        }
    }

    /** Chooses the high watermark after an append. */
    interface HighWatermark {
        long after(State before, State appended);
    }

    void check() throws IOException {
        tally.check(state, settings, now());
        Map<String, Object> step = step("pass");
        long base = state.active().base();
        int deleted = log.check();
        step.put("deleted", deleted);
        record(step);
        tally.deleted += deleted;
        if (state.active().base() != base) {
            tally.roll(Tally.Roll.RETENTION_CHECK);
        }
    }

    void highWatermark(long offset) throws IOException {
        Map<String, Object> step = step("hw");
        step.put("hw", offset);
        log.highWatermark(offset);
        record(step);
    }

    void deleteRecords(long offset) throws IOException {
        Map<String, Object> step = step("delete_records");
        step.put("offset", offset);
        log.deleteRecords(offset);
        record(step);
    }

    void configure(Map<String, Object> changes) throws IOException {
        Map<String, Object> step = step("config");
        step.put("set", changes);
        settings = settings.with(changes);
        log.configure(settings);
        record(step);
    }

    void configure(String key, Object value) throws IOException {
        configure(Map.of(key, value));
    }

    void reload() throws IOException {
        int least = log.indexBytesForReload();
        if (settings.segmentIndexBytes() < least) {
            configure(Settings.SEGMENT_INDEX_BYTES, least);
        }
        log.reload(settings);
        created = now();
        indexBytes = settings.segmentIndexBytes();
        record(step("reload"));
    }

    private Map<String, Object> step(String op) {
        Map<String, Object> step = new LinkedHashMap<>();
        step.put("op", op);
        step.put("now", now());
        return step;
    }

    private void record(Map<String, Object> step) throws IOException {
        long base = state.active().base();
        state = log.state();
        if (state.active().base() != base) {
            created = now();
            indexBytes = settings.segmentIndexBytes();
            firstTimestamp = -1;
        }
        recorder.add(step, state);
        tally.steps++;
    }

    private static long total(State state) {
        return state.bytesAfter(-1);
    }

    /** Counts a roll under the first cause that explains it, or else under the time index. */
    private void countRoll(State before, State appended, Batch batch, LogAppendInfo info) throws IOException {
        State.Segment old = before.active();
        if (appended.active().base() == old.base()) {
            return;
        }
        if (old.bytes() > settings.segmentBytes() - batch.bytes()) {
            tally.roll(Tally.Roll.BYTES);
        } else if (old.bytes() > 0 && waited(info.maxTimestamp()) > settings.segmentMs()) {
            tally.roll(Tally.Roll.TIME);
        } else if (info.lastOffset() - old.base() > Integer.MAX_VALUE) {
            tally.roll(Tally.Roll.RELATIVE_OFFSET);
        } else {
            tally.roll(log.offsetEntriesOf(old.base()) >= indexBytes / 8
                    ? Tally.Roll.OFFSET_INDEX : Tally.Roll.TIME_INDEX);
        }
    }

    private long waited(long incoming) {
        return firstTimestamp >= 0 ? incoming - firstTimestamp : now() - created;
    }
}

package oracle;

/**
 * Detects that the time rule could reach a segment without timestamps. Kafka would use the file's modification
 * time, which the mock clock does not control, so Schedule disables the rule first.
 */
final class FileTimeFallback {
    private FileTimeFallback() {}

    static boolean reachable(State state, Settings settings, long now) {
        if (!settings.timeRule()) {
            return false;
        }
        for (int i = 0; i < state.segments().size(); i++) {
            State.Segment s = state.segments().get(i);
            if (s.timestamp() < 0) {
                return !(state.isActive(i) && s.bytes() == 0);
            }
            if (blocks(state, settings, now, i)) {
                return false;
            }
        }
        return false;
    }

    /** Whether no rule deletes segment i, so that the check stops there. */
    private static boolean blocks(State state, Settings settings, long now, int i) {
        boolean young = now - state.segments().get(i).timestamp() <= settings.retentionMs();
        boolean bySize = settings.sizeRule() && state.bytesAfter(i) >= settings.retentionBytes();
        boolean byStart = !state.isActive(i) && state.upper(i) <= state.start();
        return young && !bySize && !byStart;
    }
}

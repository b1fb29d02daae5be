package oracle;

/**
 * A record batch before it is appended.
 *
 * @param follower append it with its own offsets, as if fetched from a leader
 * @param maxTimestamp in ms, or -1 if it has none; LogAppendTime may still replace it
 */
record Batch(Object records, int bytes, boolean follower, long maxTimestamp) {}

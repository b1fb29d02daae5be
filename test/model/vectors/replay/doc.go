// Package replay replays vectors on kafkalog.Log. A vector is a recording of Kafka's UnifiedLog under
// a mock clock. After each step, the log start, log end, high watermark and segments must match.
//
// A vector is one JSON object:
//
//	{"name": "time-000001", "kafka": "4.4.0",
//	 "config": {"cleanup_policy": "delete", "retention_ms": 60000, ...},
//	 "steps": [{"op": "append", "now": 1000, "base": 0, "last": 9, "bytes": 812, "max_ts": 990}, ...],
//	 "after": [{"start": 0, "end": 10, "hw": 0, "segments": [[0, 812, 990]]}, ...]}
//
// A file holds one vector per line. Times are milliseconds on the mock clock and sizes are bytes on
// disk. The log is created at the time of the first step. The ops are append, pass (a retention
// check, with the number of segments deleted), hw, delete_records, config (the changed keys) and
// reload (a clean restart). A segment is [base offset, .log bytes, largest timestamp or -1].
//
// test/model/oracle writes such files.
package replay

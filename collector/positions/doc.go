// Package positions reads external offsets: those that stream jobs, mirroring tools and loaders store
// outside consumer groups. A Fetcher reads one Source; the collector enforces its MaxAge. Each format has
// a file format_NAME.go, and format.go is the entry point for those of files and URLs.
//
// A file or URL holds a JSON document:
//
//	{
//	  "at": "2026-11-30T14:00:00Z",
//	  "positions": [
//	    {"topic": "orders", "partition": 0, "offset": 1042},
//	    {"topic": "orders", "partition": 1, "offset": 977}
//	  ]
//	}
//
// As in a consumer group, an offset is the next one to read. "at" is when the offsets were current; it
// defaults to the file's modification time or the time of the request. Unknown fields are ignored. A
// document that is truncated, malformed or lists a partition twice is rejected as a whole.
//
// Spark's offset log and tables such as the CSV of kafka-consumer-groups.sh --export are recognized by
// their content; see docs/reference/external-offsets.md.
//
// For Kafka Connect source connectors such as MirrorMaker 2, see Connect.
package positions

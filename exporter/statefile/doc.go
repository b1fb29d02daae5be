// Package statefile keeps an [engine.State] across restarts. Each cluster has a file of its own. [File] decides when it
// is restored, locked, written, set aside or left alone.
//
// # Format
//
// The file is JSON lines, starting with a header:
//
//	{"format":"kafka-retention-exporter memory","version":1,"cluster":"...","at":1700000000000}
//
// Each further line has a kind (k), a value (v) and the CRC-32C of both (c). The last has the kind
// "end" and holds the number of entries. Corruption or truncation therefore loses only the affected
// lines. Loss records are written first, but lines may come in any order. Unknown kinds are ignored,
// and the predictor relearns missing fields. A file with another version is not read.
//
// A file without a usable header has Damage.Header if it holds no data or is recognisably a state
// file; it is kept under another name. Any other file is [ErrForeign] and must not be replaced.
//
// [Save] writes a temporary file, syncs it and renames it, so a crash leaves the old or the new file.
package statefile

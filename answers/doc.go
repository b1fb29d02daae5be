// Package answers renders the results of package advice as JSON and as text tables. The exporter's
// API serves these types, and the check, whatif and plan commands print them or, with --from, decode them.
//
// In JSON an unknown value is null, and a time is {"time", "unix"} or "+Inf" for never. Sizes are
// bytes. Durations are milliseconds unless the field name says otherwise.
//
// Each result carries the command's exit code:
//
//	0  no risk
//	1  check: a pair has lost records or will within the horizon, or the offsets of a stopped group
//	   that was seen reading expire within it
//	   whatif: a group would lose records
//	   plan: a volume fills up within the horizon
//	2  unknown, for the reasons listed; also used for usage errors
//
// A known risk takes precedence over an unknown. Findings, tombstones and other expiries do not affect
// the exit code.
package answers

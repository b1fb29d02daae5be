// Package answers renders the results of check, whatif, plan and recover as JSON and as text tables. Those results hold
// the calculations of package advice and, for check, the engine's verdicts and raised retentions. The exporter's
// API serves these types, and the commands print them or, with --from, decode them.
//
// In JSON an unknown value is null, and a time is {"time", "unix"} or "+Inf" for never. Sizes are
// bytes. The name of a duration ends in its unit, _ms or _seconds. The comment of each JSON field is also its
// description in web/api/openapi.json, so it calls other fields by their JSON names.
//
// Each result carries the command's exit code:
//
//	0  no risk
//	1  check: a group has lost records or will within the horizon; or the offsets of a stopped group
//	   that is required or was seen reading expire within it, with records unread; or no horizon was
//	   given and a verdict is critical
//	   whatif: a group would lose records
//	   plan: a volume fills up within the horizon
//	2  unknown, for the reasons listed; also used for usage errors
//
// A known risk takes precedence over an unknown. Findings, raised retentions, tombstones and other
// expiries do not affect the exit code.
package answers

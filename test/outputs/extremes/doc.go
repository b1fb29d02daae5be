// Package extremes runs every output of the exporter over extreme topic configs. Its tests check that
// no number overflows, that a limit which is never reached acts like -1, and that no suggested command
// deletes records without naming them.
package extremes

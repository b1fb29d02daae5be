// Package virtual runs the exporter against test/helpers/fakebroker in a testing/synctest bubble. It covers
// what takes too long in real time: daily and weekly traffic, a missed nightly job, daily restarts
// with a state file, clock skew and offset resets.
//
// The week-long test runs only with KRE_FULL=1.
package virtual

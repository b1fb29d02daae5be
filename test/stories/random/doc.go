// Package random has the tests that draw their stories from a seed, and judge them by what happened to the consumers.
// They print a failing one as a story file. SEED=123 go test -run RandomSurges ./test/stories/random repeats one, and
// STORIES=50 plays that many from there on.
package random

// Package disturbed tests that a gap in the exporter's knowledge never lowers a severity, mutes a page or forgets
// a loss.
//
// Each seed plays one scenario twice on an in-process cluster, in virtual time. The first run has one undisturbed
// exporter. In the second, leaders and coordinators move, and several exporters each get failed, late and empty
// responses, restarts and crashes of up to three polls. What they serve is compared poll by poll.
//
//	KRE_FULL=1 go test -timeout 1h ./test/predictor/disturbed -run Gaps   # all seeds
//	KRE_FULL=1 go test ./test/predictor/disturbed -run 'Gaps/seed=3$' -v  # one, with its disturbances
package disturbed

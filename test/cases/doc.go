// Package cases checks that each worked case of Kafka's retention rules has a test, and writes their
// list into model/CASES.md. The cases that need a running broker are in test/integration.
package cases

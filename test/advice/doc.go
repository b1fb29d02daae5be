// Package advice is empty and only keeps its released import path. The tests of check, whatif and
// plan against a real broker are in test/integration.
package advice

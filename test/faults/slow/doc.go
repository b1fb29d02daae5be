// Package slow tests the exporter and the commands against brokers that answer late or fail, at the default poll interval. It uses
// test/helpers/fakebroker in virtual time. test/faults/operations has such tests on real brokers.
package slow

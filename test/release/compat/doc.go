// Package compat checks that what each release offered still works: the Go API, commands, flags,
// configuration keys, environment variables, routes, JSON fields, metrics, rule names and the state file.
// Package protect tests the state topics in testdata, test/outputs/pairs the rule files, and exporter/internal/manual
// the addresses of the manual.
//
// Each release has a directory in testdata, recorded at its commit, so the tests need no Git history.
// Additions pass, and a package below test that exported nothing may move or go.
// docs/development/testing.md says how to add a release.
package compat

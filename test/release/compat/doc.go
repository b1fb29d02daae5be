// Package compat checks the two promises of CONTRIBUTING.md. What the latest release documents still works, unless
// testdata/breaks.txt lists it and the changelog explains it. The state file of every release loads whole.
// Package protect tests the state topics in testdata. The answers of the API match its OpenAPI file throughout an incident.
//
// The fixtures were recorded at each release's commit, so the tests need no Git history.
// README.md says how to add a release.
package compat

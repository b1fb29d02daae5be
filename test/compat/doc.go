// Package compat checks that what commit 7998167 released still works: the Go API, flags,
// configuration keys, routes, JSON fields, metrics, rule names and the state file.
//
// The files in testdata were recorded at that commit, so the tests need no Git history. Additions
// pass. Record the files again only for a new release, with -record.
package compat

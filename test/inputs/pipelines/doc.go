// Package pipelines runs the manual's CI scripts in a git repository, and compares the plans of a real OpenTofu with what
// whatif expects.
package pipelines

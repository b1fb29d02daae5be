// Package readers follows each group on each topic.
package readers

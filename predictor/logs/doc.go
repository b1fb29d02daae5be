// Package logs answers, for a partition: when is this offset deleted under these limits?
package logs

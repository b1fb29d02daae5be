// Package losses holds the loss records. A [Record] has the offsets that one group lost or may have skipped on one
// partition, and its [Account] says which of them are certain. A [List] keeps the records within a bounded size.
package losses

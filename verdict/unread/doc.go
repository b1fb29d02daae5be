// Package unread says which records a group may still need, and how sure that is. It goes by the operator's word and by what
// Kafka has shown. The alerts add their guesses on top of it. It has no clock and does no I/O.
package unread

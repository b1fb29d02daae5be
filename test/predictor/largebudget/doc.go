// Package largebudget checks the request budget at 10,000 partitions. It is separate so that it can run
// without -race, which makes it six times slower. Package budget covers the same code with -race.
package largebudget

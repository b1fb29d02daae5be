// Package capacity works out the outage that a group survives, the disk space of a topic, and the limits that it needs.
//
// [PlanOutage] compares each topic's retention with its readers' lags. [Plan] computes each replica's steady size (see
// package disks). A volume fills up if its logs, each growing to that size, need more than the free space.
package capacity

// Package sharding tests sharding (--cluster.group) on a real broker: each series must be served by
// exactly one exporter while exporters die, freeze and join.
package sharding

// Package failover tests which series the exporter keeps, withdraws and restores when real brokers
// stop, freeze, change leaders, differ in config, load offsets or send oversized responses.
package failover

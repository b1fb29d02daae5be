// Package versions tests every supported Kafka release, on real brokers and on kfake limited to
// older API versions.
package versions

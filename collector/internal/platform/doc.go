// Package platform holds the differences between Kafka versions and vendors. It interprets responses and
// does no I/O, so the rest of the collector can check for a capability without naming a product.
//
//	versions.go  features that depend on the API versions, and fallbacks for older releases
//	vendors.go   detection of brokers that are not Apache Kafka, and their quirks
//	configs.go   the configs to request, which are required, and defaults for the others
//	logdirs.go   object storage among the log dirs, and denials without an error code
//	topics.go    internal topics, and topic identity
package platform

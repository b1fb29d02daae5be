// Package rulers runs every form of the alert rules on Prometheus 2, Prometheus 3 and vmalert, which
// scrape the same exporters. The Kafka cluster is in-process and its records are backdated, so that
// the expected alerts do not depend on timing.
//
// The tests of a restart, of the wait of a page and of an exporter that moves or dies set the verdicts themselves,
// and follow them to the pager. One test follows the links of a page from another network namespace.
package rulers

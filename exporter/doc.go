// Package exporter runs the poll loop and serves its results over HTTP. It reaches Kafka only
// through [Source], so the loop can be tested without a broker and in virtual time.
//
// Each poll reads a snapshot and gives it to the engine, which makes the forecasts and verdicts. This
// package has only the timer and the outputs. After a poll that reaches no broker, the previous
// forecasts are served until they are stale.
//
// A pair is a consumer group and one partition that it reads. Its floor is a lower bound on the
// time at which it loses records if the group stops now.
//
// # Routes
//
//	/metrics           Prometheus text, OpenMetrics or protobuf; plain or gzip
//	/api/v1/forecasts  the verdicts, and every pair's forecast: ?severity=critical
//	/api/v1/losses     recent losses: ?group=G&topic=T
//	/api/v1/check      pairs at risk and topic findings: ?within=24h
//	/api/v1/whatif     what a config change would delete: ?topic=T&set=retention.ms=1000&factor=2
//	/api/v1/plan       steady-state disk usage: ?topic=T&rate=BYTES_PER_SECOND&set=...&within=720h
//	/-/healthy         200 while the poll loop makes progress
//	/-/ready           200 once a poll has reached a broker
//	/                  the status page: ?q=TEXT&group=G&topic=T&severity=S&cause=C&sort=COLUMN&page=N
//	/pair              the page of one pair: ?group=G&topic=T&partition=P
//
// Only whatif sends requests to Kafka. At most 8 queries (check, whatif, plan) and 64 other requests
// run at once; further ones get 503. Probes are not limited. There is no pprof endpoint.
//
// docs/architecture.md lists the internal packages.
package exporter

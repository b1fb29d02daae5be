// Package exporter is the running process: the poll loop, the routes, the log and the state file. It takes a config,
// polls on a timer, and mounts the metrics and the pages of package web. It reads Kafka only through [Source], so the
// loop can be tested without a broker and in virtual time. Package app connects it to the collector and to protect, and
// package statefile has the format of the state file and decides when it is written.
//
// Each poll reads a snapshot and gives it to the engine, which makes the forecasts and verdicts. This
// package decides neither. It has the timer and the outputs, rereads the overrides file, and loads and
// saves the state file. Between polls it samples the offsets of pairs that are near a deletion. After a
// poll that reaches no broker, the previous forecasts and verdicts are served until they are stale.
//
// A pair is a consumer group and one partition that it reads. Its floor is a lower bound on the
// time at which it loses records if the group stops now.
//
// # Routes
//
// All routes use GET. These are their usual parameters; docs/reference/api.md lists all of them, and
// /api/v1/openapi.json describes the API.
//
//	/metrics           Prometheus text, OpenMetrics or protobuf; plain or gzip; the caller chooses this path
//	/api/v1/forecasts  the verdicts, and every pair's forecast: ?group=G&topic=T&severity=critical
//	/api/v1/recovery   the plan for one group: ?group=G
//	/api/v1/rollback   the raised topics, and whether each can be restored
//	/api/v1/history    what has happened to one group: ?group=G&format=markdown
//	/api/v1/losses     recent losses: ?group=G&topic=T
//	/api/v1/check      verdicts, pairs at risk, raised retentions and topic findings: ?within=24h&group=G&topic=T
//	/api/v1/whatif     what a config change would delete: ?topic=T&set=retention.ms=1000&factor=2
//	/api/v1/plan       steady-state disk usage: ?topic=T&rate=BYTES_PER_SECOND&set=...&within=720h
//	/-/healthy         200 while the poll loop makes progress
//	/-/ready           200 once a poll has reached a broker
//	/                  the status page: ?q=TEXT&group=G&topic=T&severity=S&cause=C&sort=COLUMN&page=N
//	/group             the page of one group, to which alerts link: ?name=G
//	/pair              the page of one pair: ?group=G&topic=T&partition=P
//	/runbooks/         the runbooks of the alerts
//	/docs/             the manual
//
// Of these routes, only whatif sends requests to Kafka. At most 8 queries (check, whatif, plan, recovery, rollback) and 64
// other requests run at once; further ones get 503. Probes are not limited. There is no pprof endpoint.
package exporter

state_topic: _retention_protect
dry_run: false
min_free: 20%
rules:
  - topic: orders
    group: stopped
    max_retention_ms: 14d
    max_retention_bytes: 50GB
    max_duration: 3d
  - topic: 'clicks\..*'
    group: [warehouse, search-.*]
    max_retention_ms: 3d
    max_duration: 36h
    page: false
    lead: 2h
    release_after: 30m

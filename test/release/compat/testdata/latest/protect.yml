state_topic: _retention_protect
dry_run: false
min_free: 10%
rules:
  - topic: orders
    group: billing
    max_retention_ms: 14d
    max_duration: 3d
    restore_offsets: true
    page: false
  - topic: invoices
    group: dunning
    max_retention_ms: 14d
    max_duration: 3d
  - topic: [invoices, refunds]
    group: [audit, support-.*]
    max_retention_ms: 14d
    max_retention_bytes: 50GB
    max_duration: 3d
    release_after: 10m
    restore_offsets: false

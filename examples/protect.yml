# A policy for `kafka-retention-exporter protect`. docs/reference/protect.md describes each key.
state_topic: _retention_protect
dry_run: true # log what would change, and write nothing
min_free: 20%
rules:
  # The required keys are enough. If protect sees the offsets of billing expire, it commits them again.
  - topic: orders
    group: billing
    max_retention_ms: 14d
    max_duration: 3d
  # protect raises only the limits that have a cap.
  - topic: 'clicks\..*'
    group: [warehouse, search]
    max_retention_ms: 3d
    max_retention_bytes: 50GB # per partition
    max_duration: 36h
    page: false
    lead: 2h
    release_after: 30m
    restore_offsets: true # also if a group had stopped before protect started

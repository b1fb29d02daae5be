overrides:
  - group: billing
    topic: orders|invoices
    page: 8h
    owner: payments
    required: true
    auto_offset_reset: earliest
  - group: test-group-.*
    required: false
  - group: '.*'
    max_lag: 15m
  # A blank value is accepted, with a warning.
  - group: search
    topic:
    severity: warning

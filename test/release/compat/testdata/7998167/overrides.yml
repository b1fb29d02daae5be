overrides:
  - group: billing-.*
    topic: orders
    used: 0.8
    warn: 12h
    page: 2h
    owner: payments
  - group: moved
    severity: warning

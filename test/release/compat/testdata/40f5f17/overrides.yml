overrides:
  - group: billing|invoices-.*
    topic: orders
    warn: 12h
    page: 8h
    owner: payments
    required: true
  - group: scratch-.*
    required: false
  - topic: clicks
    used: 0.9
    severity: warning

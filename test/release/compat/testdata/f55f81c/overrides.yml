overrides:
  - group: billing|invoices-.*
    topic: orders
    warn: 12h
    page: 8h
    owner: team-{{ $labels.topic | toUpper }}
  - topic: clicks
    used: 0.9
    severity: info

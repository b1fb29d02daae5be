- group: [billing-.*, archive]
  topic: [orders, payments]
  used: 80%
  warn: 2d
  page: 6h
  owner: payments
---
overrides:
  - group: moved
    severity: warning

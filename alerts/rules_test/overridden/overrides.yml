overrides:
  - group: billing-.*
    topic: orders
    used: 0.8
    warn: 12h
    owner: payments
  - group: moved
    severity: warning
---
overrides:
  - {group: quiet, severity: info, owner: 'a "$1" team'}
  - {group: 'billing-.*', topic: '.*', page: 8h}
  - {group: 'billing-.*', warn: 4d, owner: billing}
  - {group: early, warn: 4d}

  - {group: old-but-needed, required: true}
  - {group: 'old-.*|billing-old', required: false}
  - {group: 'old-.*', owner: archive}

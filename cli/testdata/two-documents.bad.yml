poll.interval: 1s
---
poll.interval: 2s

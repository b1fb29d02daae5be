metrics:
  granularity: group

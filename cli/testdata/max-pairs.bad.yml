metrics:
  detail: full
  max-pairs: -1

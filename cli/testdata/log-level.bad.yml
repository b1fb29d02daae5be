log:
  level: loud

overrides:
  # A group that has run only briefly would not page otherwise.
  - group: console
    required: true

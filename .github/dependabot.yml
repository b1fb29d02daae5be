version: 2
updates:
  # The nested modules require the exporter's, so one pull request updates them all. If it misses one, run test/tidy.
  - package-ecosystem: gomod
    directories: [/, /dashboards/build, /test/outputs/page, /test/release/*, /test/helpers/tools, /test/helpers/tools/*]
    schedule: {interval: weekly}
    groups:
      go: {patterns: ["*"]}
  - package-ecosystem: docker
    directory: /
    schedule: {interval: weekly}
  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: monthly}

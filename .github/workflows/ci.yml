# Each job runs one command that also runs in a clone. See docs/development/testing.md.
name: CI

on:
  push:
  pull_request:
  schedule:
    - cron: "17 5 * * 1"

permissions:
  contents: read

# The jobs run as root in a Debian container, where test/run installs what it needs. The runner's user owns the checkout.
env:
  GIT_CONFIG_COUNT: "1"
  GIT_CONFIG_KEY_0: safe.directory
  GIT_CONFIG_VALUE_0: "*"

jobs:
  test:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-latest
    container: {image: "golang:1.26-bookworm", options: --init}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with: {persist-credentials: false}
      - run: test/run

  vulnerabilities:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-latest
    container: golang:1.26-bookworm
    steps:
      - uses: actions/checkout@v6
        with: {persist-credentials: false}
      - run: make vulnerabilities

  dist:
    if: startsWith(github.ref, 'refs/tags/v')
    needs: test
    runs-on: ubuntu-latest
    container: golang:1.26-bookworm
    steps:
      - uses: actions/checkout@v6
        with: {persist-credentials: false}
      - run: make dist
      - uses: actions/upload-artifact@v7
        with: {name: dist, path: dist, if-no-files-found: error}

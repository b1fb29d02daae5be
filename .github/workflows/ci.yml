# Each job runs one command that also runs in a clone. See docs/development/testing.md.
name: CI

on:
  push:
  pull_request:
  schedule:
    - cron: "17 5 * * 1"

permissions:
  contents: read

# The jobs run as root in a Debian container, where test/run installs the Debian packages that it needs. The runner's user owns the checkout.
env:
  GIT_CONFIG_COUNT: "1"
  GIT_CONFIG_KEY_0: safe.directory
  GIT_CONFIG_VALUE_0: "*"

jobs:
  test:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-latest
    container: {image: "golang:1.27-bookworm", options: --init}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with: {persist-credentials: false}
      - uses: actions/cache@v5
        with: &caches
          path: |
            ~/.cache/go-build
            ~/.cache/golangci-lint
            /go/pkg/mod
            .cache/bin
          key: go-${{ hashFiles('**/go.sum') }}
          restore-keys: go-
      - &languages
        uses: mamba-org/setup-micromamba@v2
        with: {environment-name: tests, create-args: openjdk=25 python=3.15 nodejs=26, init-shell: none}
      - &maven
        run: |
          curl -fsSL https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven/3.10.3/apache-maven-3.10.3-bin.tar.gz | tar -xzC /opt
          echo /opt/apache-maven-3.10.3/bin >>"$GITHUB_PATH"
      - run: micromamba run --name tests test/run

  full:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-latest
    # The test of the image mounts a file system.
    container: {image: "golang:1.27-bookworm", options: --init --cap-add SYS_ADMIN --security-opt apparmor=unconfined}
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        step: [protect, predictor, stories, simulations, mutants, collector, faults, verdict, outputs, inputs, day, release, kubernetes]
    steps:
      - uses: actions/checkout@v6
        with: {persist-credentials: false, fetch-depth: 0}
      - uses: actions/cache/restore@v5
        with: *caches
      - *languages
      - *maven
      - run: micromamba run --name tests test/full ${{ matrix.step }}

  vulnerabilities:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-latest
    container: golang:1.27-bookworm
    steps:
      - uses: actions/checkout@v6
        with: {persist-credentials: false}
      - run: make vulnerabilities

  dist:
    if: startsWith(github.ref, 'refs/tags/v')
    needs: test
    runs-on: ubuntu-latest
    container: golang:1.27-bookworm
    steps:
      - uses: actions/checkout@v6
        with: {persist-credentials: false}
      - run: make dist
      - uses: actions/upload-artifact@v7
        with: {name: dist, path: dist, if-no-files-found: error}

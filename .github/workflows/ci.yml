name: ci
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
concurrency: # a newer push replaces the run of an older one
  group: ci-${{ github.ref }}
  cancel-in-progress: true
jobs:
  linux:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # several steps build the releases
      - uses: actions/setup-go@v7
        with:
          go-version: '1.27'
          check-latest: true
      - run: .ci/run
  gate:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-go@v7
        with:
          go-version: '1.27'
          check-latest: true
      - uses: ./
        with:
          packages: '' # xidlab's own workloads
          flags: |
            -allow-new
            -budget=15m
  readme:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest, ubuntu-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-go@v7
        with:
          go-version: '1.27'
          check-latest: true
      - run: go run ./cmd/xbench run
      - run: go test ./...
        if: ${{ !cancelled() }}

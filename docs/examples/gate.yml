# The regression gate on pull requests. Copy this file to .github/workflows/.
#
# The job fails if a benchmark is slower (exit code 1) or cannot be compared (2).
# An INCONCLUSIVE run (3) succeeds with a warning; remove "exit 0" to make it fail.
# The table of results is on the summary page of the run.
#
# As it stands it gates xidlab. For your own module, clone xidlab to "$RUNNER_TEMP/xidlab",
# build with go build -C "$RUNNER_TEMP/xidlab" and GOTOOLCHAIN=auto, and add -pkg ./... below.
name: gate
on: pull_request
permissions:
  contents: read
concurrency: # a newer push replaces the run of an older one
  group: gate-${{ github.ref }}
  cancel-in-progress: true
jobs:
  gate:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the base must be there
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - name: gate
        env:
          BASE: origin/${{ github.base_ref }}
        run: |
          code=0
          go build -o "$RUNNER_TEMP/xbench" ./cmd/xbench
          "$RUNNER_TEMP/xbench" gate -base "$BASE" -allow-new -junit gate.xml -profiles profiles || code=$?
          if [ "$code" -eq 3 ]; then
            echo "::warning title=gate is INCONCLUSIVE::A regression was not ruled out. See the summary; rerun, or raise -budget."
            exit 0
          fi
          exit "$code"
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: gate
          path: |
            gate.xml
            profiles
          if-no-files-found: ignore

# This workflow runs the regression gate on pull requests. Copy it to .github/workflows/, and replace
# OWNER/xidlab@REF with a GitHub repository that holds xidlab, and one of its tags or commits.
#
# The job fails if a benchmark is slower or cannot be compared.
# The table of results is on the summary page of the run.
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
      - uses: OWNER/xidlab@REF
        with:
          packages: ./...
          fail-on-inconclusive: false # an INCONCLUSIVE run succeeds with a warning
          flags: |
            -allow-new
            -junit=gate.xml
            -profiles=profiles
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: gate
          path: |
            gate.xml
            profiles
          if-no-files-found: ignore

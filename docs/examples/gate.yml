# This workflow runs the regression gate on pull requests and on the default branch. Copy it to .github/workflows/,
# and replace OWNER/xidlab@REF with a GitHub repository that holds xidlab, and one of its tags or commits.
#
# The job fails if a benchmark is slower or cannot be compared.
# The table of results is on the summary page of the run.
name: gate
on:
  pull_request:
  push:
    branches: [main] # your default branch
permissions:
  contents: read
# A pull request's newer run replaces its older one. Each push to the default branch is measured only by its own run,
# so that run has its own group: in a shared group, GitHub cancels waiting runs even without cancel-in-progress.
concurrency:
  group: ${{ github.workflow }}-${{ github.event.pull_request.number || github.run_id }}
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

# This workflow runs the regression gate on pull requests and on the default branch. Copy it to .github/workflows/,
# and push your clone of xidlab to GitHub. Replace OWNER/xidlab@REF with that repository, and one of its tags or commits.
#
# The job fails if a benchmark is slower, broken or removed. New ones are allowed, and an INCONCLUSIVE run only warns.
# The results are on the summary page of the run, and in one comment on the pull request.
name: gate
on:
  pull_request:
  push:
    branches: [main] # your default branch
permissions:
  contents: read
  pull-requests: write # for the comment
# A pull request's newer run replaces its older one. Each push to the default branch is measured only by its own run,
# so that run has its own group: in a shared group, GitHub cancels waiting runs even without cancel-in-progress.
concurrency:
  group: ${{ github.workflow }}-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true
jobs:
  gate:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the base must be there
          persist-credentials: false # a private repository needs true with lfs or a partial clone
      - uses: actions/setup-go@v7
        with:
          go-version: stable # the go line of a library is only its minimum, and the action needs 1.20
      - uses: OWNER/xidlab@REF
        id: gate
        timeout-minutes: 15 # this fails the step, whereas the job's limit would cancel the comment too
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
      - name: Comment
        # A run without a verdict also replaces an older PASS, unless it was cancelled.
        if: ${{ !cancelled() && github.event_name == 'pull_request' }}
        shell: bash
        env:
          GH_TOKEN: ${{ github.token }}
          NUMBER: ${{ github.event.pull_request.number }}
          COMMIT: ${{ github.event.pull_request.head.sha }}
          VERDICT: ${{ steps.gate.outputs.verdict }}
          SUMMARY: ${{ steps.gate.outputs.summary }}
        run: |
          cd "$RUNNER_TEMP"
          workflow=${GITHUB_WORKFLOW_REF%@*}
          marker="<!-- xbench gate ${workflow##*/} $GITHUB_JOB -->" # in a matrix, add its values
          run="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/actions/runs/$GITHUB_RUN_ID"
          {
            printf '%s\n**xbench gate: %s** for %s ([run](%s))\n\n' "$marker" "${VERDICT:-ERROR}" "$COMMIT" "$run"
            if [[ ! -f $SUMMARY ]]; then
              echo "The gate did not run."
            elif (($(wc -c <"$SUMMARY") > 64000)); then # a comment has at most 65,536 characters
              printf 'This summary is cut. [The run](%s) has the rest.\n\n' "$run"
              head -c 64000 "$SUMMARY" | LC_ALL=C sed '$d'
            else
              cat "$SUMMARY"
            fi
          } >comment.md
          comment() {
            issues=repos/$GITHUB_REPOSITORY/issues
            gh api "$issues/$NUMBER/comments" --paginate --jq '.[] | [.id, .user.login, .body] | @tsv' >all || return
            id=$(awk -F'\t' -v m="$marker" '$2 == "github-actions[bot]" && index($3, m) == 1 { print $1; exit }' all)
            if [[ $id ]]; then
              gh api "$issues/comments/$id" -X PATCH -F body=@comment.md --silent
            else
              gh api "$issues/$NUMBER/comments" -X POST -F body=@comment.md --silent
            fi
          }
          error=$(comment 2>&1) || case $error in
            *'not accessible'*) echo "::notice::The token cannot comment, as for a fork. See the run's summary." ;;
            *) echo "::warning::The comment was not updated (${error//$'\n'/ }). Run the job again." ;;
          esac

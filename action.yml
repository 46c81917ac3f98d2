name: xbench gate
description: Fail if a change makes Go benchmarks slower. Check out the full history and set up your Go first.
inputs:
  base:
    description: >-
      The branch or commit to compare with. `main` stands for `origin/main` if the checkout has no such branch.
      The default of a pull request is its target branch at the event, and that of a merge queue is the queue's base.
      The default of a push is the commit before it on the default branch, and otherwise the merge base with that branch.
      A branch that has since merged the pull request is taken as it was at the event.
      The action exits with 2 rather than compare a commit with itself, so limit the event `push` to `branches`.
      Under `pull_request_target`, it exits with 2 unless the checkout has the pull request.
    default: ''
  packages:
    description: The package patterns, separated by commas. An empty value selects xidlab's own workloads.
    default: './...'
  flags:
    description: Further flags of xbench gate, one on each line, as -name or -name=value without shell quotes.
    default: ''
  working-directory:
    description: The folder of your module. Relative paths in the other inputs start there.
    default: '.'
  fail-on-inconclusive:
    description: If true, an INCONCLUSIVE run fails. If false, it succeeds with a warning.
    default: 'false'
outputs:
  verdict:
    description: PASS, FAIL, INCONCLUSIVE or ERROR. It is also set if the step fails.
    value: ${{ steps.gate.outputs.verdict }}
  summary:
    description: The path of a Markdown file with this run's summary or error. The file lasts until the job ends.
    value: ${{ steps.gate.outputs.summary }}
runs:
  using: composite
  steps:
    - id: gate
      shell: bash
      env:
        GATE_BASE: ${{ inputs.base }}
        GATE_QUEUE_BASE: ${{ github.event.merge_group.base_sha }}
        GATE_PUSH_BASE: ${{ github.event.before }}
        GATE_PULL_HEAD: ${{ github.event.pull_request.head.sha }}
        GATE_DEFAULT_BRANCH: ${{ github.event.repository.default_branch }}
        GATE_PACKAGES: ${{ inputs.packages }}
        GATE_FLAGS: ${{ inputs.flags }}
        GATE_DIRECTORY: ${{ inputs.working-directory }}
        GATE_FAIL_ON_INCONCLUSIVE: ${{ inputs.fail-on-inconclusive }}
      run: bash "$GITHUB_ACTION_PATH/action.sh"

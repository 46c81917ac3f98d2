# Shared by .ci/run and .ci/long. Their arguments, if any, name the steps to run.
set -euo pipefail
chosen=("$@")
for name in "$@"; do
	grep -q "^step $name " "$0" || {
		echo "no step $name: choose from" $(awk '$1 == "step" {print $2}' "$0") >&2
		exit 2
	}
done
cd "$(dirname "$0")/.."
root=$PWD

# step NAME COMMAND... runs a step and prints how long it took; go test does that for each
# package. A failure ends the script.
step() {
	local name=$1 start=$SECONDS
	shift
	[[ ${#chosen[@]} -eq 0 || " ${chosen[*]} " == *" $name "* ]] || return 0
	echo "=== $name: $*"
	"$@"
	echo "--- $name: $((SECONDS - start)) s"
}

# The packages that the sim and invariants tags change.
managers=(./core/... ./variants/... ./harness/mvcc ./harness/levels ./internal/ledger)
explorer=(./harness/explore ./internal/stall ./cli/...)

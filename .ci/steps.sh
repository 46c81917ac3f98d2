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

# What needs the net, or a lock that others hold for a while, is tried again.
again() {
	local try
	for try in 1 2 3 4 5; do
		"$@" && return
		echo "try $try failed: $*"
		sleep $((10 * try))
	done
	"$@"
}

installed() {
	local as=()
	[ "$(id -u)" -eq 0 ] || as=(sudo)
	again "${as[@]}" apt-get update -qq
	again "${as[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -qq -y --no-install-recommends "$@"
}

# The machine code of the ordinary build: its plain stores, and calls that are paused at each write.
machine_code() {
	[ "$(go env GOOS)/$(go env GOARCH)" = linux/amd64 ] || { echo "not checked: this step needs linux/amd64"; return; }
	go test -C internal/test/integration ./compiled -count 1 -vet=off -v | grep -v '^=== RUN'
}

# The packages that the sim and invariants tags change.
managers=(./core/... ./variants/... ./harness/mvcc ./harness/internal/levels ./internal/ledger)
explorer=(./harness/explore/... ./harness/check/internal/{scale,stress} ./internal/{build,instrument} ./cli ./cli/internal/command/...)

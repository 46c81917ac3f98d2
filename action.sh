#!/usr/bin/env bash
# This is the step of action.yml. It builds xbench with the Go that xidlab needs, and runs the gate with the caller's.
# It does without actions/setup-go, which would change PATH and GOTOOLCHAIN for the caller's later steps.
set -euo pipefail

# fail CODE MESSAGE ends the step with an annotation of one line.
fail() {
	local message=${2//%/%25}
	echo "::error title=xbench gate::${message//[$'\r\n']/ }"
	exit "$1"
}

# build writes $temp/xbench. Of the caller's Go settings, it keeps only those for downloads and caches.
build() (
	go=$(go env GOROOT)/bin/go || exit
	kept=()
	for name in GOPROXY GONOPROXY GOSUMDB GONOSUMDB GOAUTH GOPATH GOMODCACHE GOCACHE; do
		kept+=("$name=$(go env "$name")")
	done
	unset "${!GO@}"
	export "${kept[@]}" GOENV=off GOWORK=off GOTOOLCHAIN=auto CGO_ENABLED=0
	[[ $GOSUMDB != off ]] || unset GOSUMDB # Go downloads no toolchain that it cannot verify.
	cd "$temp" || exit

	# Go 1.20 cannot switch toolchains, but it can download one as a module. A module has no executable files.
	if [[ $("$go" env GOVERSION) == go1.20* ]]; then
		version=$(sed -n 's/^go \([0-9.]*\).*/\1/p' "$GITHUB_ACTION_PATH/go.mod")
		toolchain=golang.org/toolchain@v0.0.1-go$version.$("$go" env GOOS)-$("$go" env GOARCH)
		"$go" mod download "$toolchain" && cp -R "$GOMODCACHE/$toolchain" go && chmod -R u+wx go || exit
		go=$temp/go/bin/go
	fi
	"$go" build -C "$GITHUB_ACTION_PATH" -buildvcs=false -o "$temp/" ./cmd/xbench
)

[[ $GATE_FAIL_ON_INCONCLUSIVE =~ ^(true|false)$ ]] ||
	fail 2 "The input fail-on-inconclusive is '$GATE_FAIL_ON_INCONCLUSIVE'. Give true or false."
base=${GATE_BASE:-${GITHUB_BASE_REF:+origin/$GITHUB_BASE_REF}}
[[ $base ]] || fail 2 "The input base has a default only in pull requests. Give a branch or commit, such as HEAD^."
args=("-base=$base")
[[ -z $GATE_PACKAGES ]] || args+=("-pkg=$GATE_PACKAGES")
while read -r flag; do
	[[ $flag ]] || continue
	[[ $flag =~ ^--?[a-z][a-z-]*(=|$) ]] ||
		fail 2 "The input flags has the line '$flag'. Write one flag on each line, as -name or -name=value."
	args+=("$flag")
done <<<"$GATE_FLAGS"
cd -- "${GATE_DIRECTORY:-.}" 2>/dev/null ||
	fail 2 "The working-directory '$GATE_DIRECTORY' is not a folder. Give your module's path in the checkout."
command -v go >/dev/null || fail 4 "Go is not on the PATH. Run actions/setup-go before this action."

temp=$(mktemp -d "$RUNNER_TEMP/xbench.XXXXXX")
trap 'rm -rf "$temp"' EXIT
build || fail 4 "xbench did not build. Check that the job has Go 1.20 or later and can download modules (GOPROXY)."

code=0
"$temp/xbench" gate "${args[@]}" || code=$?
[[ $code == 3 ]] || exit "$code"
message="INCONCLUSIVE: a regression was not ruled out. Run the job again, or raise -budget in the input flags."
[[ $GATE_FAIL_ON_INCONCLUSIVE == false ]] || fail 3 "$message"
echo "::warning title=xbench gate::$message"

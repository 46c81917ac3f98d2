#!/usr/bin/env bash
# This is the step of action.yml. It builds xbench with the Go that xidlab needs, and runs the gate with the caller's.
# It does without actions/setup-go, which would change PATH and GOTOOLCHAIN for the caller's later steps.
set -euo pipefail

# annotate LEVEL WORDS... writes an annotation of one line.
annotate() {
	local message=${*:2}
	message=${message//%/%25}
	echo "::$1 title=xbench gate::${message//[$'\r\n']/ }"
}

# output NAME VALUE sets an output of the step. The last value counts.
output() { [[ -z ${GITHUB_OUTPUT:-} ]] || echo "$1=$2" >>"$GITHUB_OUTPUT"; }

# summarize VERDICT WORDS... replaces the text of the output summary. The indent keeps the words from being Markdown.
summarize() {
	local message=${*:2}
	[[ -z $summary ]] || printf '### %s\n\n    %s\n' "$1" "${message//[$'\r\n']/ }" >"$summary"
}

# fail CODE WORDS... ends the step with an error before the gate has run.
fail() {
	annotate error "${@:2}"
	summarize ERROR "${@:2}"
	exit "$1"
}

exists() { git rev-parse --verify --quiet --end-of-options "$1^{commit}" &>/dev/null; }

# includes A B succeeds if the commit B is A or one of its ancestors.
includes() { git merge-base --is-ancestor --end-of-options "$2" "$1" 2>/dev/null; }

# edited succeeds if an earlier step has changed a tracked file or added a Go file.
edited() { ! git diff --quiet HEAD -- || [[ $(git ls-files --others --exclude-standard '*.go') ]]; }

# default_branch_obstacle prints why the checked-out branch cannot be compared with the default branch, if it cannot.
default_branch_obstacle() {
	local default=origin/$GATE_DEFAULT_BRANCH
	if ! exists "$default"; then
		echo "The checkout lacks $default. Check out with fetch-depth: 0."
	elif includes "$default" HEAD; then
		echo "The branch has no commit that $default lacks."
	elif git merge-base "$default" HEAD &>/dev/null; then
		return
	elif [[ $(git rev-parse --is-shallow-repository) == true ]]; then
		echo "The checkout lacks the merge base with $default. Check out with fetch-depth: 0."
	else
		echo "The branch has no commit in common with $default. Give the input base to choose another base."
	fi
}

# first_parent prints the commit into which GitHub has merged the pull request for this run, if the checkout has it.
first_parent() {
	local merge
	for merge in HEAD "${GITHUB_SHA:-HEAD}"; do
		if [[ ${GATE_PULL_HEAD:-} ]] && includes HEAD "$merge" && exists "$merge^2" &&
			includes "$merge^2" "$GATE_PULL_HEAD" && includes "$GATE_PULL_HEAD" "$merge^2"; then
			git rev-parse "$merge^1"
			return
		fi
	done
}

# outruns BASE PARENT succeeds if BASE follows a branch, and shares a commit with the checkout which PARENT lacks.
outruns() {
	local start=${1%%[~^]*} name shared
	name=$(git rev-parse --verify --quiet --symbolic-full-name --end-of-options "$start")
	[[ $start == FETCH_HEAD* || $start != HEAD && $start != @ && $name =~ ^refs/(heads|remotes)/ ]] || return 1
	for shared in $(git merge-base --all --end-of-options "$1" HEAD); do
		includes "$2" "$shared" || return 0
	done
	return 1
}

# choose_base sets $base to what the gate compares with, or fails if that would be the checked-out commit itself.
choose_base() {
	local event_base=${GITHUB_BASE_REF:+origin/$GITHUB_BASE_REF} obstacle='' warning='' given=$base parent
	case ${GITHUB_EVENT_NAME:-} in
	merge_group) event_base=${GATE_QUEUE_BASE:-} ;;
	push)
		# A new branch has no previous commit, and after a forced push the clone may lack it.
		event_base=${GATE_PUSH_BASE:-}
		if ! exists "$event_base"; then
			event_base=${GATE_DEFAULT_BRANCH:+origin/$GATE_DEFAULT_BRANCH}
		elif [[ ${GATE_DEFAULT_BRANCH:-} && ${GITHUB_REF:-} == refs/heads/* &&
			$GITHUB_REF != "refs/heads/$GATE_DEFAULT_BRANCH" ]]; then
			# The previous commit would hide the branch's earlier slowdowns, and blame it for those that it merges.
			obstacle=$(default_branch_obstacle)
			[[ $obstacle ]] || event_base=origin/$GATE_DEFAULT_BRANCH
			warning=${obstacle:+"The gate compares only with the commit before the push, $event_base. $obstacle"}
		fi
		;;
	pull_request_target)
		includes HEAD "${GATE_PULL_HEAD:-}" || fail 2 "Under pull_request_target, the checkout lacks the pull request." \
			"Checking it out would run its code with your secrets. Run the gate on the event pull_request instead."
		;;
	esac
	[[ $base || -z $warning ]] || annotate warning "$warning"
	base=${base:-$event_base}
	[[ $base ]] || fail 2 "The input base has no default for this event. Give a branch or commit, such as HEAD^."
	if ! exists "$base" && exists "origin/$base"; then
		base=origin/$base
	fi
	# A branch can move after the event. Once it has the pull request, its merge base with the checkout has that too.
	parent=$(first_parent)
	if [[ $parent && -z $given && $(git merge-base --all "$base" HEAD 2>/dev/null) != "$parent" ]]; then
		base=$parent
	elif [[ $parent ]] && outruns "$base" "$parent"; then
		annotate notice "The base $base now has commits of this pull request, so the gate compares with $parent."
		base=$parent
	elif [[ $parent ]] && includes "$base" "$GATE_PULL_HEAD" && ! includes "$base" HEAD; then
		annotate warning "The base $base includes the pull request, so its change is not measured." \
			"Leave out the input base."
	fi
	includes "$base" HEAD || return 0
	if [[ ${GITHUB_EVENT_NAME:-} == push ]] && exists "$event_base" && ! includes "$event_base" HEAD &&
		! { [[ $base == HEAD ]] && edited; }; then
		annotate notice "The base $base includes the pushed commit, so the gate compares with $event_base."
		[[ -z $warning ]] || annotate warning "$warning"
		base=$event_base
	elif edited; then
		annotate warning "The base $base includes the checked-out commit, so only uncommitted changes are compared."
	else
		local remedy="Give an older base, such as HEAD^, or skip this step for events that add no commit."
		[[ $(git rev-parse --is-shallow-repository) == false ]] || remedy="Check out with fetch-depth: 0."
		fail 2 "The base $base includes the checked-out commit, which the gate would compare with itself. $remedy"
	fi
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

# text_of FILE prints a regular file, but not a link such as /dev/stdout.
text_of() { [[ ! -f $1 || -L $1 || ! -r $1 ]] || cat -- "$1"; }

# The outputs say ERROR until the gate has a verdict, so they are also right if the step is killed.
summary=
output verdict ERROR
if [[ ${GITHUB_OUTPUT:-} ]]; then
	summary=$(mktemp -d "$RUNNER_TEMP/xbench-summary.XXXXXX")/summary.md
	summarize ERROR "The step was cancelled or ended without a verdict. See the job's log."
	output summary "$summary"
fi

[[ $GATE_FAIL_ON_INCONCLUSIVE =~ ^(true|false)$ ]] ||
	fail 2 "The input fail-on-inconclusive is '$GATE_FAIL_ON_INCONCLUSIVE'. Give true or false."
base=${GATE_BASE:-}
report=${GITHUB_STEP_SUMMARY:-} # The gate appends its summary to this file.
args=()
[[ -z $GATE_PACKAGES ]] || args+=("-pkg=$GATE_PACKAGES")
while read -r flag; do
	[[ $flag ]] || continue
	[[ $flag =~ ^--?[a-z][a-z-]*(=|$) ]] ||
		fail 2 "The input flags has the line '$flag'. Write one flag on each line, as -name or -name=value."
	[[ ! $flag =~ ^--?h(elp)?(=|$) ]] || fail 2 "The input flags has '$flag', so nothing would be measured. Remove it."
	[[ ! $flag =~ ^--?summary= ]] || report=${flag#*=}
	if [[ $flag =~ ^--?base= ]]; then base=${flag#*=}; else args+=("$flag"); fi
done <<<"$GATE_FLAGS"
cd -- "${GATE_DIRECTORY:-.}" 2>/dev/null ||
	fail 2 "The working-directory '$GATE_DIRECTORY' is not a folder. Give your module's path in the checkout."
command -v go >/dev/null || fail 4 "Go is not on the PATH. Run actions/setup-go before this action."
choose_base

temp=$(mktemp -d "$RUNNER_TEMP/xbench.XXXXXX")
trap 'rm -rf "$temp"' EXIT
build || fail 4 "xbench did not build. Check that the job has Go 1.20 or later and can download modules (GOPROXY)."

if [[ $summary && -z $report ]]; then
	report=$temp/summary.md
	args+=("-summary=$report")
fi
earlier=$(text_of "$report")
code=0
"$temp/xbench" gate "-base=$base" ${args[@]+"${args[@]}"} || code=$?
verdicts=([0]=PASS [1]=FAIL [3]=INCONCLUSIVE)
verdict=${verdicts[code]:-ERROR}
if [[ $summary ]]; then
	# Only the text that this run appended is copied, because the rest of the file may be an earlier PASS.
	text=$(text_of "$report")
	if [[ $text == "$earlier"* ]]; then
		text=${text:${#earlier}}
	else # The gate has removed an earlier section of its own, and its new one has the last heading.
		text=$(awk '/^### / { s = ""; on = 1 } on { s = s $0 "\n" } END { printf "%s", s }' <<<"$text")
	fi
	summarize "$verdict" "The gate exited with $code. The job's log has the details."
	if ((code > 3)); then # The gate can write a PASS and then fail to write another report.
		printf '\n%s\n' "$text" >>"$summary"
	elif [[ $text ]]; then
		printf '%s\n' "$text" >"$summary"
	fi
fi
output verdict "$verdict"

[[ $code == 3 ]] || exit "$code"
message="INCONCLUSIVE: a regression was not ruled out. The summary has the cause and the remedy."
[[ $GATE_FAIL_ON_INCONCLUSIVE == false ]] || { annotate error "$message" && exit 3; }
annotate warning "$message"

# Prints the pattern for go test -skip in one build. The input has the lines of the test files that start with
# "//ci:" or "func Test". A test that gains nothing from the build sim, race or fallbacks says so in its file:
#
#   //ci:skip sim,race -- REASON   skips the test below this line
#   //ci:skip race PATTERN         skips the subtests that go test -skip PATTERN would, in all packages
#   //ci:skip-package race         skips the whole package; use it if no manager runs on parallel goroutines there
#
# Only .ci/run reads these directives, so go test -race and .ci/long still run the test.
function fail(why) { print why >"/dev/stderr"; failed = 1 }

# go test takes the first alternative that fits a name so far, and runs the test if that alternative has further
# levels. So the alternatives are sorted by their number of levels.
function add(alternative,    levels, parts) {
	levels = split(alternative, parts, "/")
	alternatives[levels] = alternatives[levels] "|" alternative
	if (levels > deepest) deepest = levels
}

$0 == "//ci:skip-package race" { next }
/^\/\/ci:/ {
	if ($1 != "//ci:skip" || $2 "," !~ /^((sim|race|fallbacks),)+$/ || ($3 == "--" ? NF < 4 : NF != 3))
		fail($0 ": write //ci:skip BUILD,... and then -- REASON or a pattern; the builds are sim, race and fallbacks")
	else if (!index($2, build)) next
	else if ($3 == "--") pending = 1
	else add($3)
	next
}
{
	sub(/\(.*/, "", $2)
	if (!pending) kept[$2] = 1
	else if (!skipped[$2]++) add("^" $2 "$")
	pending = 0
}
END {
	for (name in skipped) if (name in kept) fail("-skip cannot tell two tests named " name " apart: rename one")
	for (levels = 1; levels <= deepest; levels++) pattern = pattern alternatives[levels]
	print substr(pattern, 2)
	exit failed
}

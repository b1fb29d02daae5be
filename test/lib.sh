# What test/run, test/full and test/measure share: the preparation, which is timed apart, and the steps with
# their table. To be sourced with the root of the repository as working directory.

export PATH="$PATH:/usr/local/go/bin"
# Without what only a debugger reads, a package compiles faster, and a test links in two thirds of the time.
# With -trimpath, all checkouts on a machine share Go's build cache.
export GOFLAGS="${GOFLAGS:+$GOFLAGS }-trimpath -gcflags=all=-dwarf=false -ldflags=-s"
bin=$PWD/.cache/bin
logs=$PWD/.cache/logs
scratch=$(mktemp -d) || exit
trap 'rm -rf "$scratch"' EXIT
# An exporter that a test starts without a state directory of its own must not write to the home directory.
export XDG_STATE_HOME=$scratch/state
unset STATE_DIRECTORY
counts=$scratch/counts table=$scratch/table
mkdir -p "$bin" "$logs"
: >"$counts"
events=$logs/tests.json # The output of go test -json, which has what passed tests logged.

# prepare NAME COMMAND...: a download or the first build of a tool. Without it there is no test.
prepare() {
	local name=$1 start=$SECONDS
	shift
	if ! "$@"; then
		echo "could not prepare: $name" >&2
		exit 1
	fi
	printf 'prepared in %4d s: %s\n' $((SECONDS - start)) "$name"
}

# step NAME COMMAND...: one check. All are run, whatever fails.
step() {
	local name=$1 start=$SECONDS result=passed
	shift
	printf '\n== %s\n' "$name"
	"$@" || result=FAILED
	printf '%8d  %s  %s\n' $((SECONDS - start)) "$result" "$name" >>"$table"
}

# recorded_step NAME COMMAND...: a step whose result is added to the file $results, with the commit. A step that has a
# result for this commit is not run again, whether it passed or failed. One that was interrupted has none.
recorded_step() {
	local commit earlier
	commit=$(git rev-parse HEAD)
	earlier=$(grep -s "^$commit " "$results" | awk -v name="$1" -F '  (passed|FAILED)  ' '$2 == name')
	if [ -n "$earlier" ]; then
		printf '%s\n' "${earlier#* }" >>"$table"
		return
	fi
	trap 'exit 130' INT TERM # Otherwise go test would turn Ctrl-C into a failure.
	step "$@"
	if [ "$(git rev-parse HEAD)" != "$commit" ] || ! committed; then
		echo "the tree has changed during the step $1" >&2
		exit 1
	fi
	printf '%s %s\n' "$commit" "$(tail -n 1 "$table")" >>"$results"
}

committed() { [ -z "$(git status --porcelain)" ]; }

declare -A background # The process of each name that in_background was given.

# in_background NAME COMMAND...: runs steps beside the next ones, with their output in NAME.log. await_background must follow.
in_background() {
	local name=$1
	shift
	: >"$logs/$name.log"
	(
		trap - INT # A background job would ignore Ctrl-C.
		events=$scratch/$name.json table=$scratch/$name.table
		touch "$events" "$table"
		"$@"
	) >"$logs/$name.log" 2>&1 &
	background[$name]=$!
}

# at_lowest_priority COMMAND...: lets background steps that only compute use the time in which the others wait.
at_lowest_priority() {
	renice -n 19 -p $BASHPID >/dev/null
	"$@"
}

# await_background shows the output of the background steps until they have ended, and adds their results.
await_background() {
	local name
	for name in "${!background[@]}"; do
		tail -n +1 -f --pid="${background[$name]}" "$logs/$name.log"
		wait "${background[$name]}" || step "the steps in $name.log have ended early" false
		cat "$scratch/$name.json" >>"$events"
		cat "$scratch/$name.table" >>"$table"
	done
}

# race_tests FLAG... PACKAGE...: plain_tests with the race detector.
race_tests() {
	plain_tests -race "$@"
}

# plain_tests FLAG... PACKAGE...: runs each test once, never from the result cache.
plain_tests() {
	counted go test -vet=off -count=1 -json "$@"
}

# cached_tests FLAG... PACKAGE...: like plain_tests, but reuses a pass if use_result_cache has allowed that.
cached_tests() {
	counted go test -vet=off "${cache_flag:--count=1}" -json -p 3 -timeout 20m "$@"
}

# use_result_cache lets cached_tests reuse a pass while the test's inputs are unchanged. Go sees the test's binary, the
# variables that it reads, and the files of this module that it opens. This function covers the other inputs.
use_result_cache() {
	[ -z "${CI:-}${RETENTION_VECTORS:-}${TRACES:-}" ] || return 0
	export TEST_RUN_ID=$scratch # tier.Uncached reads this.
	local programs
	programs=$(ls -lL $(command -v bash promtool prometheus amtool prometheus-alertmanager))
	if [ "$(cat "$bin/programs" 2>/dev/null)" != "$programs" ]; then
		go clean -testcache && printf '%s\n' "$programs" >"$bin/programs" || return
	fi
	# Most test binaries would embed the manual. If they read it from disk, a changed page repeats only the tests that open it.
	printf 'package docs\nimport "os"\nvar Files = os.DirFS(`%s`)\n' "$PWD/docs" >"$bin/docs.go"
	printf '{"Replace": {"docs/embed.go": ".cache/bin/docs.go"}}' >"$bin/overlay.json"
	cache_flag=-overlay=$bin/overlay.json
}

# counted COMMAND...: a go test -json, its tests counted one by one.
counted() {
	"$@" | tee -a "$events" | "$bin/summary" "$counts"
	local codes=("${PIPESTATUS[@]}")
	[ "${codes[0]}" = 0 ] && [ "${codes[2]}" = 0 ]
}

# modules lists the nested modules. They keep large test dependencies out of the exporter's go.mod.
modules() {
	find . -name '.?*' -prune -o -name testdata -prune -o -path './*/go.mod' -printf '%h\n' | grep -v '^./test/helpers/tools' | sort
}

# changed_modules lists the nested modules that differ from the latest release, or all in a clone without that commit.
changed_modules() {
	local release dir
	release=$(sed -nE 's/^## .*commit ([0-9a-f]+)\)$/\1/p' CHANGELOG.md | head -n 1)
	for dir in $(modules); do
		git diff --quiet "$release" -- "$dir" .golangci.yml 2>/dev/null && [ -z "$(git status --short "$dir")" ] || echo "$dir"
	done
}

# in_modules "DIR..." COMMAND...: runs it in each of these modules.
in_modules() {
	local dirs=$1 dir ok=0
	shift
	for dir in $dirs; do
		(cd "$dir" && "$@") || { echo "failed in $dir"; ok=1; }
	done
	return $ok
}

# packages_except PACKAGE...: lists the other packages of the main module that have tests.
packages_except() {
	local all dir
	all=$(go list -e -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' ./...) || return
	for dir in ${all//kafka-retention-exporter/.}; do
		[[ " $* " = *" $dir "* ]] || echo "$dir"
	done
}

# packages_with PATTERN DIR...: lists the packages with tests in which a Go file matches the pattern.
packages_with() {
	local pattern=$1 dir
	shift
	for dir in "$@"; do
		if compgen -G "$dir/*_test.go" >/dev/null && grep -qE "$pattern" "$dir"/*.go; then echo "$dir"; fi
	done
}

starts_goroutine='^\s*go |\.Go\('

# concurrent_packages lists the product's packages whose code or tests start a goroutine.
concurrent_packages() {
	packages_with "$starts_goroutine" $(find ./cli ./collector ./connection ./embedded ./engine ./exporter ./internal ./metrics ./protect ./query ./verdict ./web -type d | sort)
}

# missing_packages NEED...: prints the Debian packages that are still to be installed.
missing_packages() {
	local need
	for need in "$@"; do
		case $need in
		cc) command -v cc >/dev/null || echo gcc libc6-dev ;; # for -race
		java | python | npm) ;; # Debian's are too old. See need_languages.
		prometheus)
			command -v promtool >/dev/null || echo prometheus
			command -v amtool >/dev/null || echo prometheus-alertmanager
			;;
		kerberos) [ -x /usr/sbin/krb5kdc ] && [ -x /usr/sbin/kadmin.local ] || echo krb5-kdc krb5-admin-server ;;
		ip) command -v ip >/dev/null || echo iproute2 ;;
		pgrep) command -v pgrep >/dev/null || echo procps ;;
		chromium) command -v chromium >/dev/null || echo chromium fonts-dejavu-core ;;
		*) command -v "$need" >/dev/null || echo "$need" ;;
		esac
	done
}

install_missing() {
	local missing
	missing=$(missing_packages "$@" | xargs)
	[ -n "$missing" ] || return 0
	if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then
		echo "missing programs. As root on Debian 12 or 13: apt-get install -y --no-install-recommends $missing" >&2
		return 1
	fi
	# shellcheck disable=SC2086
	apt-get -qq update && DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends $missing >"$logs/apt.log" 2>&1 ||
		{ tail -20 "$logs/apt.log" >&2; return 1; }
}

need_go() {
	command -v go >/dev/null && return
	echo "missing Go: version $(sed -n 's/^go //p' go.mod) or newer, from https://go.dev/dl or Debian backports" >&2
	return 1
}

# need_version PROGRAM VERSION: fails unless the program is on PATH, in that version or a newer one.
need_version() {
	local found
	found=$("$1" --version 2>/dev/null | grep -oE '[0-9]+(\.[0-9]+)*\b' | head -n 1)
	printf '%s\n' "$2" "${found:-0}" | sort --version-sort --check=quiet && return
	echo "missing $1 $2 or newer; found ${found:-none}. See docs/development/testing.md." >&2
	return 1
}

# need_languages NEED...: checks the languages in which the brokers and the clients run.
need_languages() {
	local need ok=0
	for need in "$@"; do
		case $need in
		java)
			need_version javac 25 || ok=1
			need_version mvn 3.10 || ok=1
			;;
		python) need_version python3 3.15 || ok=1 ;;
		npm) need_version node 26 || ok=1 ;;
		esac
	done
	return $ok
}

# tools builds the pinned tools when their pins or the compiler have changed.
tools() {
	local stamp
	stamp=$(go version && cat test/helpers/tools/go.mod test/helpers/tools/go.sum)
	if [ "$(cat "$bin/stamp" 2>/dev/null)" != "$stamp" ]; then
		(cd test/helpers/tools && GOGC=800 GOBIN=$bin go install tool) && printf '%s\n' "$stamp" >"$bin/stamp" || return 1
	fi
}

# download_for_source_checks fetches all modules that go mod tidy and the linter need. Those run at the lowest priority, where
# a download times out on a busy machine. go mod why loads the same packages as go mod tidy, and fails only if it cannot.
download_for_source_checks() {
	in_modules ". $(modules)" go mod why -m all >/dev/null && go -C test/helpers/tools mod download
}

# lint DIR...: runs golangci-lint in these modules.
lint() {
	tools && in_modules "$*" "$bin/golangci-lint" run --allow-serial-runners ./...
}

# with_programs NAME "PROGRAM..." "PIN..." COMMAND...: runs it with these programs on PATH. micromamba installs the pinned
# packages into .cache/NAME. Without micromamba, the programs on PATH are used.
with_programs() {
	local programs=$2 pins=$3 prefix program
	prefix=$(cd .cache && pwd -P)/$1
	shift 3
	if [ "$(cat "$prefix/stamp" 2>/dev/null)" != "$pins" ] && command -v micromamba >/dev/null; then
		rm -rf "$prefix"
		micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge $pins || return
		echo "$pins" >"$prefix/stamp"
	fi
	local PATH=$prefix/bin:$PATH
	for program in $programs; do
		command -v "$program" >/dev/null && continue
		echo "missing $program. Put these on PATH: $programs. Or put micromamba there, which installs: $pins" >&2
		return 1
	done
	"$@"
}

with_kubernetes() {
	with_programs kubernetes "etcd kube-apiserver kube-controller-manager kubectl helm" \
		"etcd=3.4.16 kubernetes-server=1.34.3 kubernetes-client=1.34.3 kubernetes-helm=4.2.0" "$@"
}

with_opentofu() { with_programs opentofu tofu opentofu=1.11.5 "$@"; }

# grafana_packages installs Grafana's pinned npm packages into .cache when their pins have changed.
grafana_packages() {
	local pins=test/outputs/stack/testdata/grafana dir=.cache/grafana
	cmp -s "$pins/package-lock.json" "$dir/stamp" && return
	mkdir -p "$dir" && cp "$pins"/{package.json,package-lock.json,.npmrc} "$dir" &&
		(cd "$dir" && npm ci --loglevel=error && cp package-lock.json stamp)
}

# prepare_tests NEED...: what every run needs, and the programs that missing_packages knows by these names.
prepare_tests() {
	: >"$events"
	prepare "Go" need_go
	prepare "languages" need_languages "$@"
	prepare "programs: $*" install_missing "$@"
	prepare "Go modules" go mod download
	prepare "test/helpers/summary" go build -o "$bin/summary" ./test/helpers/summary
}

formatted() {
	local files
	files=$(git ls-files --cached --others --exclude-standard '*.go' | xargs -r ls -d 2>/dev/null | xargs gofmt -l)
	[ -z "$files" ] || { echo "gofmt would change:"; echo "$files"; return 1; }
}

# slowest_tests prints the ten that took longest. Go does not count the time of parallel subtests, so those stand for themselves.
slowest_tests() {
	sed -nE 's/.*"Action":"(pass|fail)","Package":"[^/"]*\/?([^"]*)","Test":"([^"]*)".*"Elapsed":([0-9]+).*/\4 \2 \3/p' "$events" |
		sort -rn | awk 'NR <= 10 {printf "%8d  %s %s\n", $1, $2, $3}'
}

# finish prints the slowest tests, the table and, alone on the last line, the counts: every test and every other step.
finish() {
	local passed failed skipped
	printf '\n%8s  %s\n' seconds "the slowest tests"
	slowest_tests
	printf '\n%8s  %s  %s\n' seconds result step
	cat "$table"
	printf '%8d          %s\n' $SECONDS "the whole run"
	read -r passed failed skipped < <(awk '{p += $1; f += $2; s += $3} END {print p + 0, f + 0, s + 0}' "$counts")
	passed=$((passed + $(grep -c '^ *[0-9]*  passed' "$table")))
	failed=$((failed + $(grep -c '^ *[0-9]*  FAILED' "$table")))
	printf '\n%d passed, %d failed, %d skipped\n' "$passed" "$failed" "$skipped"
	[ "$failed" = 0 ]
}

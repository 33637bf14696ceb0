# shellcheck shell=bash
# Shared by .ci/run and .ci/long, which source it from the root of the checkout.

export CI=true
failures=$(mktemp) # one line for each failed stage; a file, because stages may run in subshells
trap 'rm -f "$failures"' EXIT

# Runs a command, reports its time, and records a failure without ending the script.
stage() { # name minutes command...
  local name=$1 minutes=$2 began=$SECONDS status=0 result
  shift 2
  echo "=== $name: $*"
  timeout --foreground --kill-after=60 "${minutes}m" "$@" </dev/null || status=$?
  case $status in
  0) result=ok, ;;
  124 | 137) result='timed out after' ;;
  *) result="exit code $status," ;;
  esac
  result="$name: $result $((SECONDS - began)) s"
  echo "=== $result"
  [ "$status" = 0 ] || echo "$result" >>"$failures"
}

# Prints the numbers of passed, failed and skipped tests in the report directories of that name.
count() { # directory-pattern
  # shellcheck disable=SC2016 # the program is awk's
  { find . -path "*/target/$1/TEST-*.xml" -print0 && printf '/dev/null\0'; } | xargs -0 awk '
    function attribute(name) { return match($0, " " name "=\"[0-9]+\"") ? substr($0, RSTART + length(name) + 3) + 0 : 0 }
    /^<testsuite / { tests += attribute("tests"); skipped += attribute("skipped"); failed += attribute("failures") + attribute("errors") }
    END { print tests - failed - skipped, failed + 0, skipped + 0 }'
}

forget_reports() { # directory-pattern
  find . -path "*/target/$1/TEST-*.xml" -delete
}

# Prints the closing line, and returns whether all stages have passed.
conclude() { # directory-pattern
  local passed failed skipped
  read -r passed failed skipped <<<"$(count "$1")"
  # A stage can fail without a failed test: a compiler, the format, an invariant of the demo.
  [ "$failed" != 0 ] || failed=$(($(wc -l <"$failures")))
  sed 's/^/=== failed: /' "$failures"
  echo "=== all: $SECONDS s"
  echo "$passed passed, $failed failed, $skipped skipped"
  [ "$failed" = 0 ]
}

# shellcheck shell=bash
# Runs the steps of CI, and adds up their results.

logs=$(mktemp -d)
touch "$logs"/{counts,failures,times}
# Steps in the background stop when they find the folder gone.
trap 'rm -rf "$logs"' EXIT

# A step hangs if it prints nothing for this many seconds. A limit on its total time would fail slow machines.
silence_limit=${ML_CI_SILENCE_S:-600}

# watched LOG COMMAND...: runs a command in a process group of its own, and leaves no process of that group behind.
watched() (
  log=$1
  shift
  # At a low priority, a step may get little CPU time until the others have ended.
  if (($(nice) > 0)); then silence_limit=$((5 * silence_limit)); fi
  TIMEFORMAT='%0R %0U %0S'
  set -m
  { time "$@" >>"$log" 2>&1; } 2>"$log.time" </dev/null &
  group=$!
  set +m
  trap 'kill -KILL -- "-$group" 2>/dev/null' EXIT
  while kill -0 "$group" 2>/dev/null; do
    written=$(stat -c %Y "$log" 2>/dev/null) || exit
    if ((EPOCHSECONDS - written >= silence_limit)); then
      echo "killed: no output for $silence_limit s" >>"$log"
      exit 124
    fi
    sleep 1
  done
  wait "$group"
)

# step NAME COMMAND...: runs a command, and prints its output when it has ended. The closing lines of test runs are added
# to the totals; any other step counts as one test.
step() {
  local name=$1 log status passed failed skipped wall user system
  shift
  log=$(mktemp -p "$logs") || exit
  echo "--- started at $SECONDS s: $name"
  watched "$log" "$@"
  status=$?
  read -r passed failed skipped < <(awk '/^[0-9]+ passed, [0-9]+ failed(, [0-9]+ skipped)?$/ { p += $1; f += $3; s += $5 }
    END { print p + 0, f + 0, s + 0 }' "$log")
  if ((failed == 0 && (status != 0 || (passed == 0 && skipped > 0)))); then failed=1; fi
  if ((passed + failed == 0)); then passed=1; fi
  # The shell also reports a killed command in that file.
  read -r wall user system < <(grep -xE '[0-9 ]+' "$log.time")
  {
    flock 9
    printf '\n=== %s: exit %s\n%s\n' "$name" "$status" "$(<"$log")"
    echo "$passed $failed $skipped" >>"$logs/counts"
    printf '%5s %5s  %s%s\n' "${wall:--}" "$((user + system))" "$name" "$( ((failed)) && echo '  FAILED')" >>"$logs/times"
    # Viewers show only the end of a long log.
    if ((failed)); then printf '\n=== FAILED: %s\n%s\n' "$name" "$(tail -n 60 "$log")" >>"$logs/failures"; fi
  } 9>"$logs/lock"
  failed_steps=$((${failed_steps:-0} + (failed > 0)))
  ((failed == 0))
}

# to_its_end COMMAND...: counts a failure if the command fails, unless one of its steps has reported one.
to_its_end() { (failed_steps=0; "$@" || ((failed_steps))) || step "$* broke off" false; }

# for_each COUNT COMMAND...: runs the command for each line of standard input, which is its last argument. COUNT run at a time.
for_each() (
  count=$1
  shift
  while read -r argument; do
    while (($(jobs -rp | wc -l) >= count)); do wait -n; done
    to_its_end "$@" "$argument" </dev/null &
  done
  wait
)

# Prints failures, times and the closing line, and exits.
finish() {
  wait
  sed 's/^/| /' "$logs/failures"
  printf '\n=== %s s in all\n wall   CPU  step\n%s\n\n' "$SECONDS" "$(<"$logs/times")"
  awk '{ p += $1; f += $2; s += $3 } END { print p " passed, " f " failed" (s ? ", " s " skipped" : ""); exit f > 0 }' "$logs/counts"
  exit
}

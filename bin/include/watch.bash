# Starts the JVM of `lockstep watch`, `kv sync` or `register`, which starts the commands of --exec and
# --check: watch.bash JVM_COMMAND...
# bin/lockstep-cli sources this file.

# The first process of a container inherits all orphans. Bash reaps them, and a JVM does not.
run_as_child() { # run_as_child COMMAND...
  local child signal status
  (
    trap - INT QUIT # which bash makes a background process ignore
    exec "$@"
  ) <&0 &
  child=$!
  # shellcheck disable=SC2064 # Each trap gets its signal now.
  for signal in HUP INT QUIT TERM; do trap "kill -$signal $child" "$signal"; done
  while :; do # a trap interrupts `wait`
    wait "$child"
    status=$?
    kill -0 "$child" || return "$status"
  done 2> /dev/null
}

# The JVM may not start with the caller's value: see override_java_option.
# shellcheck disable=SC2154 # environment.bash sets lockstep_changes.
keep_java_options() {
  local index
  for index in "${!lockstep_changes[@]}"; do
    [[ ${lockstep_changes[index]} != _JAVA_OPTIONS=* ]] || unset 'lockstep_changes[index]'
  done
}

set +e
compare_environments $$ 2> /dev/null
keep_java_options
[[ $1 != *=* ]] || set -- nice -n 0 -- "$@" # env would take this name for a variable
# shellcheck disable=SC2154 # environment.bash and locale.bash set these variables.
set -- env "${lockstep_changes[@]}" "LC_ALL=$jvm_locale" "$@"
if (($$ == 1)); then run_as_child "$@"; else exec "$@"; fi

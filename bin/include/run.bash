# Runs a command under a grant: run.bash JVM_COMMAND... -- COMMAND...
# bin/lockstep-cli sources this file. ADR 0028 describes the processes.
#
# This process starts two children, each in a session of its own: start.bash, which waits and then
# becomes the command, and the JVM, which holds the grant. Three pipes connect them:
#   events   to the JVM: "signal NUMBER NAME" for each signal, and "exit STATUS" of the command
#   start    to start.bash: the line that lets the command begin
#   result   from the JVM: "started" before the command may begin, and "done" at the end
# The JVM makes all decisions, and its exit status becomes that of this process.

# Sets two variables to the ends of a new pipe. A named pipe would need a folder that can be written.
open_pipe() { # open_pipe READER WRITER
  local reader writer
  exec {reader}< <(:) {writer}> "/proc/self/fd/$reader"
  printf -v "$1" %s "$reader"
  printf -v "$2" %s "$writer"
}

# Sets `status` to the exit status of a child. Each signal interrupts `wait`.
wait_for() { # wait_for PID
  signalled=1
  while [[ $signalled ]]; do
    signalled=
    wait "$1"
    status=$?
  done
}

# Bash gives a background process /dev/null as its input, and makes it ignore SIGINT and SIGQUIT.
# `<&0` and `trap -` undo that.
start_command() { # start_command JVM_COMMAND... -- COMMAND...
  while [ "$1" != -- ]; do shift; done
  (
    trap - INT QUIT
    exec {events_in}<&- {events_out}>&- {start_out}>&- {result_in}<&- {result_out}>&-
    export LC_ALL=C
    exec setsid "$BASH" -p "${BASH_SOURCE[0]%/*}/start.bash" "$start_in" "${@:2}"
  ) <&0 &
  command_pid=$!
}

# The JVM ignores signals, because systemd and pkill send it a copy of those that this process gets.
start_jvm() { # start_jvm JVM_COMMAND...
  (
    trap '' "${signals[@]}"
    exec {events_out}>&- {start_in}<&- {result_in}<&-
    export LOCKSTEP_LAUNCHER="$$ $command_pid $events_in $start_in $result_in"
    export LC_ALL=${jvm_locale:-C}
    exec setsid "$@"
  ) <&0 &
  jvm_pid=$!
}

report_signal() { # report_signal NUMBER NAME
  signalled=1
  [ "$2" != INT ] || interrupted=1
  echo "signal $1 $2" >&"$events_out"
}

# The guard also holds the pipe open, so the input ends only when no process of the command is left.
read_result() {
  result=
  local line
  while read -r line; do result=$line; done <&"$result_in"
}

run_under_grant() { # run_under_grant JVM_COMMAND... -- COMMAND...
  local signal index=0
  signals=(HUP INT QUIT ABRT USR1 USR2 ALRM TERM TSTP WINCH PWR RTMIN RTMIN+{1..15} RTMAX-{14..1} RTMAX)
  numbers=($(kill -l "${signals[@]}")) interrupted=
  if ! hash setsid || ! open_pipe events_in events_out; then
    echo 'lockstep: cannot run a command: this needs Linux with /proc, and setsid on the PATH' >&2
    return 1
  fi
  open_pipe start_in start_out
  open_pipe result_in result_out
  start_command "$@"
  start_jvm "$@"
  for signal in "${signals[@]}"; do trap "report_signal ${numbers[index++]} $signal" "$signal"; done
  exec {start_in}<&- {start_out}>&- {result_out}>&-
  { # Bash would report each child that a signal has ended.
    wait_for "$command_pid"
    echo "exit $status" >&"$events_out"
    wait_for "$jvm_pid"
  } 2> /dev/null
  read_result
  if [ "$result" = started ]; then
    echo 'lockstep: the Java process that held the grant has died, so the command was killed: run it again' >&2
    return 76
  fi
  if [[ $status == 130 && $interrupted ]]; then # a calling shell ends its loop only if SIGINT ends this process
    trap - INT
    kill -INT $$
  fi
  return "$status"
}

set +e +o posix
run_under_grant "$@"

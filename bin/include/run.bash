# Runs a command under a grant: run.bash JVM_COMMAND... -- COMMAND...
# bin/lockstep-cli sources this file. README.md has a diagram of the processes and pipes.
#
# This process, the launcher, only catches signals. Its subshell, the parent, starts two children and
# waits for them: start.bash, which becomes the command, and the JVM, which holds the grant. One process
# cannot do both jobs, because a trap that interrupts `wait` can lose an exit status or another signal.
#
# If `for_shards` is set, the parent starts a command each time the JVM writes a number N to the start pipe.
# Each command then has a start pipe of its own, and a subshell that waits for it. Otherwise N is 0.
#
# The pipes, and their lines:
#   signals   from the launcher to the JVM: "signal NUMBER NAME"
#   exit      from the parent to the JVM: "exit N STATUS" of the command, with " signal" if it has died of one.
#             Before that, start.bash writes "ready N PID PARENT DESCRIPTOR" if it is for a shard.
#             The JVM writes "cancel N" when the subshell for N has ended, so it reads any status first.
#   start     from the guard to start.bash: the line that lets the command begin
#   result    to the launcher: "started" and "done" from the JVM, and then the JVM's exit status.
#             The JVM also writes empty lines, because bash can delay a trap until `read` returns.
#             "continue PID" asks for a SIGCONT, which the JVM could send only with a new process.

# Sets two variables to the ends of a new pipe. A named pipe would need a folder that can be written.
open_pipe() { # open_pipe READER WRITER
  local reader writer
  exec {reader}< <(:) {writer}> "/proc/self/fd/$reader"
  printf -v "$1" %s "$reader"
  printf -v "$2" %s "$writer"
}

# Bash gives a background process /dev/null as its input, and makes it ignore SIGINT and SIGQUIT.
# `<&0` and `trap -` undo that.
start_command() { # start_command N JVM_COMMAND... -- COMMAND...
  # shellcheck disable=SC2154 # open_pipe sets start_in.
  local number=$1 own_start=$start_in
  while [ "$1" != -- ]; do shift; done
  (
    trap - "${signals[@]}"
    # The guard finds the processes of a shard by this descriptor, so it must differ from that of the waiting subshell.
    ((number == 0)) || exec {own_start}<&"$start_in" {start_in}<&-
    # shellcheck disable=SC2154 # open_pipe sets these variables.
    exec {signals_in}<&- {exit_in}<&- {start_out}>&- {result_out}>&-
    # shellcheck disable=SC2030 # Only this child needs the locale.
    export LC_ALL=C
    # shellcheck disable=SC2154 # open_pipe sets exit_out.
    exec setsid "$BASH" -p "$home/bin/include/start.bash" "$own_start" "$exit_out" "$number" "${@:2}"
  ) <&0 &
  command_pid=$!
}

start_jvm() { # start_jvm JVM_COMMAND...
  export LOCKSTEP_LAUNCHER="$$ $BASHPID $command_pid $signals_in $exit_in $start_in $result_out"
  (
    exec {exit_out}>&- {start_in}<&-
    # shellcheck disable=SC2031 # Each child sets its own locale.
    export LC_ALL=${jvm_locale:-C}
    exec setsid "$@"
  ) <&0 &
  jvm_pid=$!
}

# Sets `ending` to the status of the command, and adds " signal" if it has died of one. `wait` returns 137 after
# SIGKILL and after `exit 137`, but prints a message only after the signal. The pipe takes that message.
# Without job control, bash prints none for SIGINT, SIGTERM, SIGPIPE and the signals that this process ignores.
wait_for_command() { # wait_for_command READER WRITER
  set -m
  wait "$command_pid" 2>&"$2"
  ending=$?
  set +m
  ((ending <= 128)) || ! read -t 0 <&"$1" || ending+=' signal'
}

# Returns the exit status of the JVM.
run_once() { # run_once JVM_COMMAND... -- COMMAND...
  start_command 0 "$@"
  start_jvm "$@"
  # Bash would report each child that a signal has ended.
  exec {start_in}<&- {start_out}>&- 2> /dev/null
  open_pipe message_in message_out
  # shellcheck disable=SC2154 # open_pipe sets these variables.
  wait_for_command "$message_in" "$message_out"
  echo "exit 0 $ending" >&"$exit_out"
  wait "$jvm_pid"
}

run_for_shard() { # run_for_shard N JVM_COMMAND... -- COMMAND...
  exec < /dev/null 2>&"$errors" {errors}>&- {start_in}<&-
  open_pipe start_in start_out
  start_command "$@"
  # The JVM learns of the parent's death only if no other process keeps the exit pipe open for writing.
  exec {exit_out}>&- {result_out}>&- &> /dev/null
  wait_for_command "$start_in" "$start_out" # A command that has begun has emptied this pipe, and a new one needs a fork.
  echo "exit $1 $ending" > "/proc/self/fd/$exit_in"
}

# Returns the exit status of the JVM.
run_for_shards() { # run_for_shards JVM_COMMAND... -- COMMAND...
  local command_pid=$BASHPID errors number status
  start_jvm "$@"
  exec {errors}>&2 || exec {errors}> /dev/null
  exec {start_out}>&- 2> /dev/null
  while read -r -u "$start_in" number; do
    run_for_shard "$number" "$@" &
    jobs > /dev/null # makes bash forget those that have ended
  done
  wait "$jvm_pid"
  status=$?
  # shellcheck disable=SC2046 # Each process id is an argument.
  kill -KILL $(jobs -rp) # closes the start pipes, which ends each start.bash that still waits
  return "$status"
}

# The parent and the JVM ignore signals, because systemd and pkill send them copies of the launcher's.
run_parent() { # run_parent JVM_COMMAND... -- COMMAND...
  trap '' "${signals[@]}"
  # shellcheck disable=SC2154 # open_pipe sets these variables.
  exec {signals_out}>&- {result_in}<&-
  open_pipe exit_in exit_out
  open_pipe start_in start_out
  if [ -n "${for_shards:-}" ]; then run_for_shards "$@"; else run_once "$@"; fi
  echo "$?" >&"$result_out"
}

report_signal() { # report_signal NUMBER NAME
  [ "$2" != INT ] || interrupted=1
  echo "signal $1 $2" >&"$signals_out"
}

# Sets `status`. The guard also holds the pipe, so the input ends only when no process of the command is left.
read_result() {
  local line state=
  status=76 # the parent was killed
  while read -r line; do
    case $line in
      [0-9]*) status=$line ;;
      continue\ *) kill -CONT "${line#* }" ;;
      ?*) state=$line ;;
    esac
  done <&"$result_in" 2> /dev/null
  if [ "$state" = started ]; then
    echo 'lockstep: the Java process that held the grant has died, so the command was killed: run it again' >&2
    status=76
  fi
}

run_under_grant() { # run_under_grant JVM_COMMAND... -- COMMAND...
  local signals=(HUP INT QUIT ABRT USR1 USR2 ALRM TERM TSTP WINCH PWR RTMIN RTMIN+{1..15} RTMAX-{14..1} RTMAX)
  # shellcheck disable=SC2207 # The output is a list of numbers.
  local numbers=($(kill -l "${signals[@]}")) interrupted='' index status
  if ! hash setsid || ! open_pipe signals_in signals_out; then
    echo 'lockstep: cannot run a command: this needs Linux with /proc, and setsid on the PATH' >&2
    return 1
  fi
  open_pipe result_in result_out
  run_parent "$@" <&0 &
  # shellcheck disable=SC2064 # Each trap gets the number and name of its signal now.
  for index in "${!signals[@]}"; do trap "report_signal ${numbers[index]} ${signals[index]}" "${signals[index]}"; done
  exec {result_out}>&-
  read_result
  { # Bash warns about a signal that is pending when its trap changes.
    trap '' "${signals[@]}"
    wait
  } 2> /dev/null
  if [[ $status == 130 && $interrupted ]]; then # a calling shell ends its loop only if SIGINT ends this process
    trap - INT
    kill -INT $$
  fi
  return "$status"
}

[[ $0 != */run.bash ]] || home=${0%/*}/../.. # no launcher has sourced this file
set +e
run_under_grant "$@"

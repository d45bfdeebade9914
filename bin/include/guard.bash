# Ends commands and their descendants before their lease ends, also if the client is stopped or killed.
# Each command has a number N. All commands share the deadlines and the scans of /proc.
#
# $1 is a random id. "ID.N" is in the environment of a command and its descendants.
# $2 is a pipe of the launcher. The guard keeps it open, so that the launcher can wait for its end.
# $SELECT_PROCESSES is the text of select-processes.awk. The guard needs no file of the installation.
# Times are hundredths of a second in /proc/uptime, which also counts a suspension of the machine.
#
# The client writes these lines to stdin, each after an empty line:
#   deadline TERM KILL   the times at which to send SIGTERM and SIGKILL
#   adopt N PID          the command is the leader of this session
#   last                 no further command follows, so exit when no process is left
#   start N PIPE TEXT    let the command begin, by writing the text to this pipe
#   forward N SIGNAL     send the signal to the process group of the command
#   notify N SIGNAL      send the signal only to the first process of the command
#   terminate N          send SIGTERM to all its processes
#   cancel N             the same, in place of the SIGTERM at the deadline
#   kill N               kill all its processes
#   drain N              its first process has exited, so look for the end of the others
# The end of stdin means: kill all processes now, and exit.
#
# The guard writes these lines to stdout:
#   ready                it has all that it needs
#   expired N            a deadline has passed, so it has signalled the command or has not let it begin
#   waiting N PID...     these processes are left a second after "drain"
#   empty N              no process of the command is left
#   done                 no command is left; the guard exits

trap '' HUP INT QUIT TERM PIPE # and it inherits that the JVM ignores the other signals
id=$1
term_at='' kill_at='' last_adopted='' closed=''
scan_at=0 # 0 means at once

# The index of these arrays is the number of a command.
leader=()      # the process id of the command
sessions=()    # the sessions that the command and its descendants have created
found=()       # the processes of the last scan
targets=()     # the same as arguments of kill: whole groups where possible, which includes new children
empty_scans=() # the number of scans in a row that found no process
ending_at=()   # the time of the last reason to expect its end
drain_at=()    # the time of "drain", until "waiting" is reported
term_due=()    # set if SIGTERM follows the next scan
cancelled=()   # set if the deadline needs no further SIGTERM
kill_rounds=() # the number of SIGKILLs so far; set if one follows each scan
expiry=()      # "due" or "reported", after a deadline

# Linux gives out process ids in a cycle. So a scan reads only the processes that the last scan found,
# and the ids that were given out since then, however many processes the host has.
first_id= # the id at which the next scan begins; empty for a scan of all processes
last_id=  # the newest id at the last scan
forks=    # the number of processes that the host had created at the last scan

read_clock() {
  read -r now _ < /proc/uptime
  now=$((10#${now/./}))
}

count_forks() {
  local name
  while read -r name forks _ && [[ $name != processes ]]; do :; done < /proc/stat
}

# Sets `folders` to those in /proc that can belong to a command. The id of the calling subshell is the newest.
list_candidates() {
  local pid last=$BASHPID
  [[ $first_id ]] || { folders=(/proc/[0-9]*); return; }
  ((last > first_id)) || last=$((last + pid_max))
  # shellcheck disable=SC2048 # An element of `found` is a list of process ids.
  for pid in $$ ${leader[*]} ${found[*]}; do folders[pid]=/proc/$pid; done
  for ((pid = first_id; pid < last; pid++)); do
    [[ ! -e /proc/$((pid % pid_max)) ]] || folders[pid % pid_max]=/proc/$((pid % pid_max))
  done
}

# scan TIME: sets `sessions`, `found` and `targets`, or fails after TIME. A process that hangs in the kernel
# can block the readers of its environ file.
scan() {
  local time=$(($1 > 0 ? $1 : 1)) seconds result commands='' n i former_forks=$forks
  printf -v seconds '%d.%02d' $((time / 100)) $((time % 100))
  count_forks
  ((forks - former_forks < pid_max / 4)) || first_id= # the ids may have gone through a whole cycle
  for n in "${!leader[@]}"; do commands+="$n ${sessions[n]},"; done
  IFS=: read -r -t "$seconds" -a result < <(
    exec 4>&-
    list_candidates
    { grep -aoHE "$id\.[0-9]+" "${folders[@]/%//environ}"; cat "${folders[@]/%//stat}"; } |
      awk -v "commands=$commands" "$SELECT_PROCESSES"
  ) || { forks=$former_forks; return 1; }
  # Each id is read by two scans, because a process that is just starting can be invisible.
  first_id=$last_id last_id=$!
  for ((i = 0; i < ${#result[@]}; i += 4)); do
    kill_if_due
    n=${result[i]}
    # A command that still works may be starting a daemon that leaves the guard on purpose.
    [[ ! ${ending_at[n]} ]] || sessions[n]=${result[i + 1]}
    found[n]=${result[i + 2]} targets[n]=${result[i + 3]}
  done
}

# Makes the next scan begin with the processes that start after this call.
skip_older_processes() {
  count_forks
  # shellcheck disable=SC2116 # The id of a new subshell is the newest.
  last_id=$(echo "$BASHPID")
  first_id=$last_id
}

signal_groups() { # signal_groups N SIGNAL
  local group
  for group in ${sessions[$1]}; do kill "-$2" -- "-$group"; done
}

signal_all() { # signal_all N SIGNAL
  signal_groups "$1" "$2"
  # shellcheck disable=SC2086 # Each target is an argument.
  [[ ! ${found[$1]} ]] || kill "-$2" -- ${targets[$1]}
}

expect_end() { # expect_end N
  ending_at[$1]=$now scan_at=0
}

# The signal follows a scan, because the death of a parent can hide its children.
terminate() { # terminate N
  term_due[$1]=1
  expect_end "$1"
}

cancel() { # cancel N
  [[ ${cancelled[$1]} ]] || terminate "$1"
  cancelled[$1]=1
}

# SIGSTOP ends the work at once, and keeps parents alive until the scan has found their children.
kill_command() { # kill_command N
  [[ ! ${kill_rounds[$1]} ]] || return
  signal_all "$1" STOP
  kill_rounds[$1]=0
  expect_end "$1"
}

finish() { # finish N
  unset {leader,sessions,found,targets,empty_scans,ending_at,drain_at,term_due,cancelled,kill_rounds,expiry}"[$1]"
  echo "empty $1"
}

start() { # start N PIPE TEXT...
  ((${#leader[@]} > 1)) || skip_older_processes
  read_clock
  if ((now < term_at)); then
    echo "${*:3}" > "$2"
    ((${#leader[@]} > 1 || ${#ending_at[@]} > 0)) || scan_at=$((now + 50))
  else
    expiry[$1]=reported
    echo "expired $1"
    kill_command "$1"
  fi
}

obey() {
  case $1 in
    '') ;;
    deadline) term_at=$2 kill_at=$3 ;;
    adopt)
      ((${#leader[@]} > 0)) || first_id='' last_id='' scan_at=$((now + 50))
      leader[$2]=$3 sessions[$2]=$3
      ;;
    last) last_adopted=1 ;;
    *) [[ ! ${leader[$2]} ]] || obey_for_command "$@" ;;
  esac
}

obey_for_command() {
  local pid=${leader[$2]}
  case $1 in
    start) start "${@:2}" ;;
    forward) [[ " ${sessions[$2]} " != *" $pid "* ]] || kill "-$3" -- "-$pid" || kill "-$3" "$pid" ;;
    notify) [[ " ${sessions[$2]} " != *" $pid "* ]] || kill "-$3" "$pid" ;;
    terminate) terminate "$2" ;;
    cancel) cancel "$2" ;;
    kill) kill_command "$2" ;;
    drain) drain_at[$2]=$now; expect_end "$2" ;;
  esac
}

# One call stops the work of all commands, because a loop over many of them takes too long.
kill_all() {
  local n
  # shellcheck disable=SC2048,SC2086 # Each target is an argument.
  kill -STOP -- ${targets[*]}
  for n in "${!leader[@]}"; do kill_command "$n"; done
}

mark_expired() {
  local n
  for n in "${!leader[@]}"; do
    cancel "$n"
    expiry[n]=${expiry[n]:-due}
  done
}

# Reads the clock, and succeeds if it has begun to kill the commands. Each long loop calls it.
kill_if_due() {
  read_clock
  [[ $kill_at ]] && ((now >= kill_at && ${#kill_rounds[@]} < ${#leader[@]})) || return
  kill_all
  mark_expired
}

# A scan needs new processes. At a limit of processes, bash tries to fork for 15 seconds, and then exits.
# So a coprocess, the deputy, kills the known processes if a scan does not return in time.
# It reads "SECONDS TARGET..." before a scan, and an empty line after it.
cover_scans() {
  local seconds known
  while read -r seconds known; do
    # shellcheck disable=SC2086 # Each target is an argument.
    [[ ! $seconds ]] || read -r -t "$seconds" _ || kill -KILL -- $known
  done
}

tell_deputy() { # tell_deputy LINE
  # shellcheck disable=SC2154 # coproc sets these variables.
  [[ $deputy_PID ]] && kill -CONT "$deputy_PID" && echo "$1" >&"${deputy[1]}"
}

# covered_scan TIME LIMIT: like `scan`. The deputy acts a fifth of a second after LIMIT.
covered_scan() {
  local time=$((($2 > 0 ? $2 : 0) + 20)) line status
  printf -v line '%d.%02d' $((time / 100)) $((time % 100))
  local groups="${sessions[*]}"
  # shellcheck disable=SC2086 # Each session is an argument.
  printf -v groups ' -%s' $groups
  tell_deputy "$line$groups ${targets[*]}"
  scan "$1"
  status=$?
  tell_deputy ''
  return "$status"
}

# Scans for no longer than the next signal can wait.
scan_in_time() {
  if ((${#kill_rounds[@]} == ${#leader[@]})); then
    covered_scan 1000 1000
  elif ((now >= term_at)); then
    covered_scan $(((kill_at - now) / (${#term_due[@]} > 0 ? 2 : 1))) $((kill_at - now))
  else
    covered_scan $((${#ending_at[@]} > 0 || term_at - now < 500 ? term_at - now : 500)) $((kill_at - now))
  fi
}

scan_by() { # scan_by TIME
  ((scan_at <= $1)) || scan_at=$1
}

# Sends the signals and reports that are due for a command whose end is expected.
advance() { # advance N SCANNED
  local n=$1
  if [[ ${kill_rounds[n]} ]]; then
    signal_all "$n" KILL
    # Many rounds mean a process of another user, or one that hangs in the kernel.
    ((++kill_rounds[n] >= 20)) || scan_at=0
  elif [[ ${term_due[n]} && $2 ]]; then
    # shellcheck disable=SC2086 # Each target is an argument.
    kill -TERM -- ${targets[n]}
  elif [[ ${term_due[n]} ]]; then
    signal_groups "$n" TERM
  fi
  unset "term_due[n]"
  [[ ${expiry[n]} != due ]] || { expiry[n]=reported; echo "expired $n"; }
  if [[ ${drain_at[n]} && ${found[n]} ]] && ((now - drain_at[n] >= 100)); then
    unset "drain_at[n]"
    echo "waiting $n${found[n]}"
  fi
  scan_by $((now - ending_at[n] < 100 ? now + 5 : now + 50))
}

# Also keeps `found` and `targets` fresh, so that little is left to do at a deadline.
check_processes() {
  local n scanned='' killed=${#kill_rounds[@]}
  scan_in_time && scanned=1
  ((${#kill_rounds[@]} == killed)) || return # SIGKILL needs a scan that began after SIGSTOP
  read_clock
  scan_at=$((now + (scanned ? 100 : 1000)))
  for n in "${!leader[@]}"; do
    kill_if_due && return
    if [[ $scanned && ! ${found[n]} ]]; then
      # One scan misses a child whose parent forks and exits during that scan.
      if ((++empty_scans[n] < 2)); then scan_at=0; else finish "$n"; fi
    else
      empty_scans[n]=0
      [[ ! ${ending_at[n]} ]] || advance "$n" "$scanned"
    fi
  done
}

read -r pid_max < /proc/sys/kernel/pid_max || pid_max=4194304
coproc deputy { cover_scans; }
skip_older_processes
exec 4> "$2" && hash grep sleep && scan 6000 || exit 1
echo ready

until [[ $last_adopted ]] && ((${#leader[@]} == 0)); do
  read_clock
  if [[ ! $closed ]] && read -t 0; then
    # shellcheck disable=SC2086 # Each word of the message is an argument.
    if read -r message; then obey $message; else closed=1 last_adopted=1; kill_all; fi
    continue
  fi
  kill_if_due # only now, because an unread message may have a later deadline
  if [[ $kill_at$closed || ${#ending_at[@]} != 0 ]] && ((${#leader[@]} > 0)); then
    [[ $closed ]] || ((now < term_at || ${#expiry[@]} == ${#leader[@]})) || mark_expired
    if ((now >= scan_at)); then
      check_processes
      continue
    fi
  fi
  # A read that times out can lose input, so this one only takes the empty line before a message.
  if [[ $closed ]]; then sleep 0.05; else read -r -t 0.05 _; fi
done
[[ ! $deputy_PID ]] || { kill -KILL "$deputy_PID" && wait "$_"; }
echo 'done'
exit 0

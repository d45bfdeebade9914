# Ends commands and their descendants before their lease ends, also if the client is stopped or killed.
# Each command has a number N. All commands share the deadlines and the scans of /proc.
# README.md shows the other processes. The client is the JVM, which runs the copy of this file in its jar.
#
# $1 is a random id. "ID.N" is in the environment of a command and its descendants.
# $2 is a pipe of the launcher. The guard keeps it open, so that the launcher can wait for its end.
# $SELECT_PROCESSES is the text of select-processes.awk. The guard needs no file of the installation.
# Times are hundredths of a second in /proc/uptime, which also counts a suspension of the machine.
#
# The client writes these lines to stdin, each after an empty line:
#   deadline TERM KILL   the times at which to send SIGTERM and SIGKILL
#   adopt N PID          the command is the leader of this session
#   follow N FD PIPE     each process whose descriptor FD is this "pipe:[INODE]" belongs to the command, so daemons stay
#   last                 no further command follows, so exit when no process is left
#   start N PIPE TEXT    let the command begin, by writing the text to this pipe
#   forward N SIGNAL     send the signal to the process group of the command; except for WINCH, its descendants then stay
#   notify N SIGNAL      send the signal only to the first process of the command
#   terminate N          send SIGTERM to all its processes
#   cancel N             the same, in place of the SIGTERM at the deadline
#   kill N               kill all its processes
#   keep N               a signal has ended its first process, so the orphans stay with the command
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
term_at='' kill_at='' # the deadlines
last_adopted=''       # set if no further command follows
closed=''             # set after the end of stdin
descriptor=''         # the FD of `follow`, which is the same for all commands
scan_at=0             # the time of the next scan; 0 means at once

# The commands are the rows of a table. Bash has no records, so each column is an array with the index N.
# `adopt` adds a row, and `finish` removes it.
#
# Seven columns describe the processes of a command. The scans keep them up to date.
leader_of=()      # the id of its first process, which never changes
pipe_of=()        # the pipe that its processes inherit; no entry if its daemons may leave
sessions_of=()    # its own session, and those of its descendants at a signal, while it ends, or if it has a pipe
tree_of=()        # "TIME:SESSIONS:PROCESSES" of the last scan that found its first process
processes_of=()   # its processes at the last scan
targets_of=()     # the same as arguments of kill: whole groups where possible, which includes new children
empty_scans_of=() # the number of scans in a row that found no process; the second one finishes it

# Six columns describe its end, and have no entry while it runs undisturbed. A function on the left
# records a reason to end it. `advance` acts on the entries after the next scan.
#
#   set by         column          value                        `advance` then
#   each below     ending_since    time of the last reason      scans more often
#   drain          draining_since  time of the message          reports "waiting" after a second, and unsets it
#   terminate      term_due        1                            sends SIGTERM, and unsets it
#   cancel         cancelled       1                            (a second `cancel` sends no further SIGTERM)
#   mark_expired   expiry          "due", later "reported"      reports "expired" once
#   kill_command   kill_rounds     number of SIGKILLs so far    sends SIGKILL, after each scan
ending_since=() draining_since=() term_due=() cancelled=() expiry=() kill_rounds=()

forwards_due=() # the signals of `forward` that wait for the next scan. The command may survive them.

# The length of a column is the number of commands that have an entry, so these need no loop.
has_commands() { ((${#leader_of[@]} > 0)); }
has_several_commands() { ((${#leader_of[@]} > 1)); }
any_ending() { ((${#ending_since[@]} > 0)); }
any_term_due() { ((${#term_due[@]} > 0)); }
all_expired() { ((${#expiry[@]} == ${#leader_of[@]})); }
all_killed() { ((${#kill_rounds[@]} == ${#leader_of[@]})); }

# Linux gives out process ids in a cycle. So a scan reads only the processes that the last scan found,
# and the ids that were given out since then, however many processes the host has.
first_id= # the id at which the next scan begins; empty for a scan of all processes
last_id=  # the newest id at the last scan
forks=    # the number of processes that the host had created at the last scan

read_clock() {
  if [[ -e /proc/uptime ]]; then
    read -r now _ < /proc/uptime
  else # systemd's ProcSubset=pid hides it. The start time of a new process is on the same clock.
    now=$(read -r -a fields < /proc/self/stat && echo "${fields[21]}") || exit
  fi
  now=$((10#${now/./}))
}

count_forks() {
  local name
  [[ -e /proc/stat ]] || { forks=$((forks + pid_max)); return; } # so each scan reads all processes
  while read -r name forks _ && [[ $name != processes ]]; do :; done < /proc/stat
}

# Sets `folders` to those in /proc that can belong to a command, and `has_new` if one can be of a new process.
# The id of the calling subshell is the newest.
list_candidates() {
  local pid last=$BASHPID
  [[ $first_id ]] || { folders=(/proc/[0-9]*) has_new=1; return; }
  has_new=''
  ((last > first_id)) || last=$((last + pid_max))
  # shellcheck disable=SC2048 # An element of `processes_of` is a list of process ids.
  for pid in $$ ${leader_of[*]} ${processes_of[*]}; do folders[pid]=/proc/$pid; done
  for ((pid = first_id; pid < last; pid++)); do
    [[ ! -e /proc/$((pid % pid_max)) ]] || folders[pid % pid_max]=/proc/$((pid % pid_max)) has_new=1
  done
}

# Succeeds if each known process still runs in the group of its leader, as at the last scan. Without a new
# process, a scan would then change nothing. This check uses only builtins, and a scan needs up to four programs.
all_in_their_groups() {
  local n pid stat fields
  has_commands && ! any_ending || return
  for n in "${!leader_of[@]}"; do
    [[ ${targets_of[n]} == " -${leader_of[n]}" ]] || return
    for pid in ${processes_of[n]}; do
      stat=''
      read -r -d '' stat < "/proc/$pid/stat"
      # shellcheck disable=SC2206 # The fields after the name are STATE PARENT GROUP and further numbers.
      fields=(${stat##*) })
      [[ ${fields[0]} == [RSD] && ${fields[2]} == "${leader_of[n]}" ]] || return
    done
  done
}

# scan TIME: sets `sessions_of`, `processes_of` and `targets_of`, or fails after TIME. A process that hangs
# in the kernel can block the readers of its environ file.
scan() {
  local time=$(($1 > 0 ? $1 : 1)) seconds result commands='' pipes='' n i former_forks=$forks
  printf -v seconds '%d.%02d' $((time / 100)) $((time % 100))
  count_forks
  ((forks - former_forks < pid_max / 4)) || first_id= # the ids may have gone through a whole cycle
  for n in "${!leader_of[@]}"; do commands+="$n ${sessions_of[n]},"; done
  for n in "${!pipe_of[@]}"; do pipes+="$n ${pipe_of[n]} "; done
  IFS=: read -r -t "$seconds" -a result < <(
    exec 4>&-
    list_candidates
    [[ ! $has_new ]] && all_in_their_groups && echo && exit
    {
      grep -aoHE "$id\.[0-9]+" "${folders[@]/%//environ}"
      [[ ! $pipes ]] || ls -dnq "${folders[@]/%//fd/$descriptor}"
      exec cat "${folders[@]/%//stat}"
    } | awk -v "commands=$commands" -v "pipes=$pipes" "$SELECT_PROCESSES"
  ) || { forks=$former_forks; return 1; }
  # Each id is read by two scans, because a process that is just starting can be invisible.
  first_id=$last_id last_id=$!
  for ((i = 0; i < ${#result[@]}; i += 4)); do
    kill_if_due
    n=${result[i]}
    # A command that still works may be starting a daemon that leaves the guard on purpose.
    if [[ ${ending_since[n]}${pipe_of[n]} ]]; then sessions_of[n]=${result[i + 1]}; else drop_ended_sessions "$n" "${result[i + 1]}"; fi
    processes_of[n]=${result[i + 2]} targets_of[n]=${result[i + 3]}
    [[ "${processes_of[n]} " != *" ${leader_of[n]} "* ]] || tree_of[n]=$now:${result[i + 1]}:${processes_of[n]}
  done
}

# Linux can reuse the number of a session without processes.
drop_ended_sessions() { # drop_ended_sessions N PRESENT_SESSIONS
  local session kept=${leader_of[$1]}
  for session in ${sessions_of[$1]}; do
    [[ $session == "${leader_of[$1]}" || "$2 " != *" $session "* ]] || kept+=" $session"
  done
  sessions_of[$1]=$kept
}

# Keeps the descendants with the command after the death of their parents. After ten seconds, Linux may have reused their ids.
keep_descendants() { # keep_descendants N
  local tree=${tree_of[$1]}
  [[ $tree && ! ${ending_since[$1]} ]] && ((now - ${tree%%:*} < 1000)) || return
  tree=${tree#*:}
  sessions_of[$1]=${tree%:*} processes_of[$1]+=${tree#*:}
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
  for group in ${sessions_of[$1]}; do kill "-$2" -- "-$group"; done
}

signal_all() { # signal_all N SIGNAL
  signal_groups "$1" "$2"
  # shellcheck disable=SC2086 # Each target is an argument.
  [[ ! ${processes_of[$1]} ]] || kill "-$2" -- ${targets_of[$1]}
}

expect_end() { # expect_end N
  ending_since[$1]=$now scan_at=0
}

signal_first_group() { # signal_first_group N SIGNAL
  local pid=${leader_of[$1]}
  [[ " ${sessions_of[$1]} " != *" $pid "* ]] || kill "-$2" -- "-$pid" || kill "-$2" "$pid"
}

# A signal that can end the command follows a scan, as in `terminate`.
forward() { # forward N SIGNAL
  if [[ $2 == WINCH ]]; then signal_first_group "$@"; else forwards_due[$1]+=" $2" scan_at=0; fi
}

send_forwards() { # send_forwards N
  local signal
  keep_descendants "$1"
  for signal in ${forwards_due[$1]}; do signal_first_group "$1" "$signal"; done
  unset "forwards_due[$1]"
}

drain() { # drain N
  draining_since[$1]=$now
  expect_end "$1"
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

adopt() { # adopt N PID
  has_commands || first_id='' last_id='' scan_at=$((now + 50))
  leader_of[$1]=$2 sessions_of[$1]=$2
}

finish() { # finish N
  unset {leader,pipe,sessions,tree,processes,targets,empty_scans}"_of[$1]"
  unset {ending_since,draining_since,term_due,cancelled,kill_rounds,expiry,forwards_due}"[$1]"
  echo "empty $1"
}

start() { # start N PIPE TEXT...
  has_several_commands || skip_older_processes
  read_clock
  if ((now < term_at)); then
    echo "${*:3}" > "$2"
    has_several_commands || any_ending || scan_at=$((now + 50))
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
    adopt) adopt "$2" "$3" ;;
    last) last_adopted=1 ;;
    *) [[ ! ${leader_of[$2]} ]] || obey_for_command "$@" ;;
  esac
}

obey_for_command() {
  local pid=${leader_of[$2]}
  case $1 in
    follow) descriptor=$3 pipe_of[$2]=$4 ;;
    start) start "${@:2}" ;;
    forward) forward "$2" "$3" ;;
    notify) [[ " ${sessions_of[$2]} " != *" $pid "* ]] || kill "-$3" "$pid" ;;
    terminate) terminate "$2" ;;
    cancel) cancel "$2" ;;
    kill) kill_command "$2" ;;
    keep) keep_descendants "$2" ;;
    drain) drain "$2" ;;
  esac
}

# One call stops the work of all commands, because a loop over many of them takes too long.
kill_all() {
  local n
  # shellcheck disable=SC2048,SC2086 # Each target is an argument.
  kill -STOP -- ${targets_of[*]}
  for n in "${!leader_of[@]}"; do kill_command "$n"; done
}

mark_expired() {
  local n
  for n in "${!leader_of[@]}"; do
    cancel "$n"
    expiry[n]=${expiry[n]:-due}
  done
}

# Reads the clock, and succeeds if it has begun to kill the commands. Each long loop calls it.
kill_if_due() {
  read_clock
  [[ $kill_at ]] && ((now >= kill_at)) && ! all_killed || return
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
  local groups="${sessions_of[*]}"
  # shellcheck disable=SC2086 # Each session is an argument.
  printf -v groups ' -%s' $groups
  tell_deputy "$line$groups ${targets_of[*]}"
  scan "$1"
  status=$?
  tell_deputy ''
  return "$status"
}

# Scans for no longer than the next signal can wait.
scan_in_time() {
  local until_term=$((term_at - now)) until_kill=$((kill_at - now))
  if all_killed; then
    covered_scan 1000 1000
  elif ((until_term <= 0)) && any_term_due; then
    covered_scan $((until_kill / 2)) "$until_kill"
  elif ((until_term <= 0)); then
    covered_scan "$until_kill" "$until_kill"
  elif any_ending || ((until_term < 500)); then
    covered_scan "$until_term" "$until_kill"
  else
    covered_scan 500 "$until_kill"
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
    kill -TERM -- ${targets_of[n]}
  elif [[ ${term_due[n]} ]]; then
    signal_groups "$n" TERM
  fi
  unset "term_due[n]"
  [[ ${expiry[n]} != due ]] || { expiry[n]=reported; echo "expired $n"; }
  if [[ ${draining_since[n]} && ${processes_of[n]} ]] && ((now - draining_since[n] >= 100)); then
    unset "draining_since[n]"
    echo "waiting $n${processes_of[n]}"
  fi
  scan_by $((now - ending_since[n] < 100 ? now + 5 : now + 50))
}

# Also keeps `processes_of` and `targets_of` fresh, so that little is left to do at a deadline.
check_processes() {
  local n scanned='' killed=${#kill_rounds[@]}
  scan_in_time && scanned=1
  ((${#kill_rounds[@]} == killed)) || return # SIGKILL needs a scan that began after SIGSTOP
  read_clock
  scan_at=$((now + (scanned ? 100 : 1000)))
  for n in "${!leader_of[@]}"; do
    kill_if_due && return
    [[ ! ${forwards_due[n]} ]] || send_forwards "$n"
    if [[ $scanned && ! ${processes_of[n]} ]]; then
      # One scan misses a child whose parent forks and exits during that scan.
      if ((++empty_scans_of[n] < 2)); then scan_at=0; else finish "$n"; fi
    else
      empty_scans_of[n]=0
      [[ ! ${ending_since[n]} ]] || advance "$n" "$scanned"
    fi
  done
}

# Waits for a message, or until TIME. It reads the clock 20 times a second, because the timeout of `read` does
# not count a suspension. A read that times out can lose input, so it only takes the empty line before a message.
await_message() { # await_message TIME
  while :; do
    read -r -t 0.05 _
    read -t 0 && return
    read_clock
    ((now < $1)) || return
  done
}

read -r pid_max 2> /dev/null < /proc/sys/kernel/pid_max || pid_max=4194304
coproc deputy { cover_scans; }
skip_older_processes
exec 4> "$2" && hash grep ls sleep && scan 6000 || exit 1
echo ready

until [[ $last_adopted ]] && ! has_commands; do
  read_clock
  if [[ ! $closed ]] && read -t 0; then
    if read -r -a message; then obey "${message[@]}"; else closed=1 last_adopted=1; kill_all; fi
    continue
  fi
  kill_if_due # only now, because an unread message may have a later deadline
  if has_commands && { [[ $kill_at$closed ]] || any_ending; }; then
    [[ $closed ]] || ((now < term_at)) || all_expired || mark_expired
    if ((now >= scan_at)); then
      check_processes
      continue
    fi
  fi
  if [[ $closed ]]; then
    sleep 0.05
  elif ! has_commands; then
    read -r _
  elif any_ending; then
    await_message 0
  else # SIGKILL is never due before SIGTERM
    await_message $((scan_at < term_at ? scan_at : term_at))
  fi
done
[[ ! $deputy_PID ]] || { kill -KILL "$deputy_PID" && wait "$_"; }
echo 'done'
exit 0

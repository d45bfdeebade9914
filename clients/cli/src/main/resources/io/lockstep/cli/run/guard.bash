# Ends a command and its descendants before their grant ends, also if the client is stopped or killed.
#
# $1 is a random id that is in the environment of the command and its descendants.
# $2 is a pipe of the launcher. The guard keeps it open, so that the launcher can wait for its end.
# Times are hundredths of a second in /proc/uptime, which also counts a suspension of the machine.
#
# The client writes these lines to stdin, each after an empty line:
#   deadline TERM KILL   the times at which to send SIGTERM and SIGKILL
#   adopt PID            the command is the leader of this session
#   start PIPE TEXT      let the command begin, by writing the text to this pipe
#   forward SIGNAL       send the signal to the process group of the command
#   notify SIGNAL        send the signal only to the first process of the command
#   terminate            send SIGTERM to all processes
#   drain                exit when no process is left
# The end of stdin means: kill all processes now.
#
# The guard writes these lines to stdout:
#   ready                it has all that it needs
#   expired              a deadline has passed, so it has signalled the command or has not let it begin
#   waiting PID...       these processes are left a second after "drain"
#   empty                no process is left; the guard exits

trap '' HUP INT QUIT TERM PIPE # and it inherits that the JVM ignores the other signals
id=$1
leader=   # the process id of the command
sessions= # the sessions that the command and its descendants have created
found=    # the processes of the last scan
targets=  # the same as arguments of kill: whole groups where possible, which includes new children
term_at= kill_at= terminated= drain_at= scan_at=0 reported=

# Linux gives out process ids in a cycle. So a scan reads only the processes that the last scan found,
# and the ids that were given out since then, however many processes the host has.
first_id= # the id at which the next scan begins; empty for a scan of all processes
last_id=  # the newest id at the last scan
forks=    # the number of processes that the host had created at the last scan

# Reads the names of the environ files that contain the id, and the stat files. Prints
# "SESSIONS:PROCESSES:TARGETS" for the processes that have the id, are in a known session, or descend from
# such a process. A session without processes is dropped, because Linux can reuse its number.
select_processes='
  BEGIN { split(sessions, list, " "); for (i in list) known[list[i]] = ours[list[i]] = 1 }
  /^\/proc\// { split($0, path, "/"); ours[path[3]] = 1; next }
  {
    pid = $1
    sub(/.*\) /, "")
    if (NF < 40) next            # a part of a process name with a line end
    seen = 1
    if ($1 == "Z" && $18 < 2) next # a zombie without threads
    if ($36 == -1) next          # a thread
    parent[pid] = $2
    group[pid] = $3
    session[pid] = $4
  }
  END {
    if (!seen) exit
    do {
      more = 0
      for (pid in parent) {
        if (pid in taken || !(pid in ours || parent[pid] in taken || session[pid] in known)) continue
        taken[pid] = more = 1
        processes = processes " " pid
        if (session[pid] == pid || pid in known) known[pid] = used[pid] = 1
      }
    } while (more)
    for (pid in taken) {
      if (session[pid] in known) used[session[pid]] = targets["-" group[pid]] = 1
      else targets[pid] = 1
    }
    for (number in used) printf "%s ", number
    printf ":%s:", processes
    for (number in targets) printf " %s", number
    print ""
  }'

read_clock() {
  read -r now _ < /proc/uptime
  now=$((10#${now/./}))
}

count_forks() {
  local name
  while read -r name forks _ && [[ $name != processes ]]; do :; done < /proc/stat
}

# Sets `folders` to those in /proc that can belong to the command. The id of the calling subshell is the newest.
list_candidates() {
  local pid last=$BASHPID
  [[ $first_id ]] || { folders=(/proc/[0-9]*); return; }
  ((last > first_id)) || last=$((last + pid_max))
  for pid in $$ $leader $found; do folders[pid]=/proc/$pid; done
  for ((pid = first_id; pid < last; pid++)); do
    [[ ! -e /proc/$((pid % pid_max)) ]] || folders[pid % pid_max]=/proc/$((pid % pid_max))
  done
}

# scan TIME: sets `sessions`, `found` and `targets`, or fails after TIME. A process that hangs in the kernel
# can block the readers of its environ file.
scan() {
  local time=$(($1 > 0 ? $1 : 1)) seconds result former_forks=$forks
  printf -v seconds '%d.%02d' $((time / 100)) $((time % 100))
  count_forks
  ((forks - former_forks < pid_max / 4)) || first_id= # the ids may have gone through a whole cycle
  read -r -t "$seconds" result < <(
    exec 4>&-
    list_candidates
    { grep -lF "$id" "${folders[@]/%//environ}"; cat "${folders[@]/%//stat}"; } | awk -v "sessions=$sessions" "$select_processes"
  ) || { forks=$former_forks; return 1; }
  # Each id is read by two scans, because a process that is just starting can be invisible.
  first_id=$last_id last_id=$!
  sessions=${result%%:*} targets=${result##*:} found=${result#*:}
  found=${found%:*}
}

# Makes the next scan begin with the processes that start after this call.
skip_older_processes() {
  count_forks
  last_id=$(echo "$BASHPID")
  first_id=$last_id
}

# Scans twice, because one scan misses a child whose parent forks and exits during that scan.
is_empty() {
  scan "$1" && [[ ! $found ]] && scan "$1" && [[ ! $found ]]
}

signal_groups() {
  local group
  for group in $sessions; do kill "-$1" -- "-$group"; done
}

# Scans first, because the death of a parent can hide its children. Fails if no process is left.
terminate() {
  if scan $(((kill_at - now) / 2)); then
    [[ $found ]] || return
    kill -TERM -- $targets
  else
    signal_groups TERM
  fi
  return 0
}

finish() {
  echo empty
  exit 0
}

# SIGSTOP ends the work at once, and keeps parents alive until the scan has found their children.
stop_work() {
  signal_groups STOP
  [[ ! $found ]] || kill -STOP -- $targets
}

kill_all() {
  local round=0
  [[ $leader ]] || finish
  stop_work
  while :; do
    is_empty 1000 && finish
    signal_groups KILL
    [[ ! $found ]] || kill -KILL -- $targets
    ((++round < 20)) || sleep 0.5 # a process of another user, or one that hangs in the kernel
  done
}

obey() {
  case $1 in
    deadline) term_at=$2 kill_at=$3 ;;
    adopt) leader=$2 sessions=$2 first_id= last_id= ;;
    start)
      skip_older_processes
      read_clock
      ((now < term_at)) || { echo expired; kill_all; }
      echo "${*:3}" > "$2"
      scan_at=$((now + 50))
      ;;
    forward) [[ " $sessions " != *" $leader "* ]] || kill "-$2" -- "-$leader" || kill "-$2" "$leader" ;;
    notify) [[ " $sessions " != *" $leader "* ]] || kill "-$2" "$leader" ;;
    terminate) terminate ;;
    drain) drain_at=$now scan_at=0 ;;
  esac
}

check_deadlines() {
  if ((now >= kill_at)); then
    stop_work
    [[ $terminated ]] || is_empty 1000 || echo expired
    kill_all
  elif ((now >= term_at)) && [[ ! $terminated ]]; then
    terminated=1 scan_at=0
    terminate || finish
    echo expired
  fi
}

# Keeps `found` and `targets` fresh, so that little is left to do at a deadline. It does not keep the
# sessions, because the command may be starting a daemon that leaves the guard on purpose.
track_processes() {
  local sessions=$sessions
  if scan $((term_at - now < 500 ? term_at - now : 500)); then scan_at=$((now + 100)); else scan_at=$((now + 1000)); fi
}

check_processes() {
  is_empty $((kill_at - now)) && finish
  scan_at=$((now - drain_at < 100 ? now : now + 50))
  if [[ $drain_at && $found && ! $reported ]] && ((now - drain_at >= 100)); then
    reported=1
    echo "waiting$found"
  fi
}

read -r pid_max < /proc/sys/kernel/pid_max || pid_max=4194304
skip_older_processes
exec 4> "$2" && hash grep sleep && scan 6000 || exit 1
echo ready

while :; do
  read_clock
  if read -t 0; then
    read -r message || kill_all
    obey $message
    continue
  fi
  if [[ $leader ]]; then
    [[ ! $kill_at ]] || check_deadlines
    if [[ $kill_at ]] && ((now >= scan_at)); then
      if [[ $drain_at$terminated ]]; then check_processes; else track_processes; fi
    fi
  fi
  # A read that times out can lose input, so this one only takes the empty line before a message.
  read -r -t 0.05 _
done

# Ends a command and its descendants before their grant ends, also if the client is stopped or killed.
#
# $1 is a random id that is in the environment of the command and its descendants.
# Times are hundredths of a second in /proc/uptime, which also counts a suspension of the machine.
#
# The client writes these lines to stdin, each after an empty line:
#   deadline TERM KILL   the times at which to send SIGTERM and SIGKILL
#   adopt PID            the command is the leader of this session
#   start                let the command begin
#   forward SIGNAL       send the signal to the process group of the command
#   terminate            send SIGTERM to all processes
#   drain                exit when no process is left
# The end of stdin means: kill all processes now.
#
# The guard writes these lines to stdout:
#   ready                it has all that it needs
#   expired              a deadline has passed, so it has signalled the command or has not let it begin
#   waiting PID...       these processes are left a second after "drain"
#   empty                no process is left; the guard exits

trap '' HUP INT QUIT TERM PIPE
id=$1
leader=   # the process id of the command
sessions= # the sessions that the command and its descendants have created
found=    # the processes of the last scan
targets=  # the same as arguments of kill: whole groups where possible, which includes new children
term_at= kill_at= terminated= drain_at= scan_at=0 reported=

# Reads the names of the environ files that contain the id, and all stat files. Prints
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

# scan TIME: sets `sessions`, `found` and `targets`, or fails after TIME. A process that hangs in the kernel
# can block the readers of its environ file.
scan() {
  local time=$(($1 > 0 ? $1 : 1)) seconds result
  printf -v seconds '%d.%02d' $((time / 100)) $((time % 100))
  read -r -t "$seconds" result < <(
    exec 4>&-
    { grep -lF "$id" /proc/[0-9]*/environ; cat /proc/[0-9]*/stat; } | awk -v "sessions=$sessions" "$select_processes"
  ) || return
  sessions=${result%%:*} targets=${result##*:} found=${result#*:}
  found=${found%:*}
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
kill_all() {
  local round=0
  signal_groups STOP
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
    adopt) leader=$2 sessions=$2 ;;
    start)
      ((now < term_at)) || { echo expired; kill_all; }
      echo >&4
      ;;
    forward) [[ " $sessions " != *" $leader "* ]] || kill "-$2" -- "-$leader" ;;
    terminate) terminate ;;
    drain) drain_at=$now scan_at=0 ;;
  esac
}

check_deadlines() {
  if ((now >= kill_at)); then
    signal_groups STOP
    [[ $terminated ]] || is_empty 1000 || echo expired
    kill_all
  elif ((now >= term_at)) && [[ ! $terminated ]]; then
    terminated=1
    terminate || finish
    echo expired
  fi
}

check_processes() {
  is_empty $((kill_at - now)) && finish
  scan_at=$((now - drain_at < 100 ? now : now + 50))
  if [[ $drain_at && $found && ! $reported ]] && ((now - drain_at >= 100)); then
    reported=1
    echo "waiting$found"
  fi
}

# The command waits for a line from this pipe. If the guard dies first, the command never begins.
exec 3< <(:)
exec 4> /proc/self/fd/3 && hash grep sleep && scan 6000 || exit 1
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
    [[ ! $drain_at$terminated ]] || ((now < scan_at)) || check_processes
  fi
  # A read that times out can lose input, so this one only takes the empty line before a message.
  read -r -t 0.05 _
done

# Finds the processes of each command in the text of /proc. guard.bash runs this program for each scan.
#
# The variable `commands` has "N SESSION...," for each command: its number and its known sessions.
# The variable `pipes` has "N pipe:[INODE]" for each command whose processes inherit a pipe.
# The input has three kinds of lines:
#   l... /proc/PID/fd/FD -> pipe:[INODE]          a line of ls: this process has that pipe open
#   /proc/PID/environ:ID.N                        the environment of this process has the id of command N
#   PID (NAME) STATE PARENT GROUP SESSION ...     the file /proc/PID/stat
#
# A process belongs to a command if it is in one of its sessions, has its id or its pipe, or is the child of a
# process that belongs to it. The first of these reasons decides.
#
# The output is one line, with "N:SESSIONS:PROCESSES:TARGETS:" for each command.
#   SESSIONS   those that the command has created. A session without processes is dropped, because
#              Linux can reuse its number
#   TARGETS    arguments of kill: -GROUP within these sessions, and PID elsewhere
# There is no output if the input has no stat file, because the scan has then failed.

BEGIN {
  for (i = split(commands, list, ",") - 1; i > 0; i--) {
    # The number of a session is also the id of the process that has created it.
    for (j = split(list[i], words, " "); j > 1; j--) session_owner[words[j]] = marked[words[j]] = words[1]
    processes[words[1]] = ""
  }
  for (i = split(pipes, words, " "); i > 0; i -= 2) pipe_owner[words[i]] = words[i - 1]
}

# The target of another descriptor can have any name, so the path must begin at the first slash.
!within_name && /^l/ {
  if ($0 ~ "^[^/]*/proc/[0-9]+/fd/[0-9]+ -> [^ ]+$" && $NF in pipe_owner) {
    split($0, path, "/")
    marked[path[3]] = pipe_owner[$NF]
  }
  next
}

/^\/proc\/[0-9]+\/environ:/ {
  split($0, path, "[/.]")
  if (path[5] in processes) marked[path[3]] = path[5]
  next
}

{
  if (!within_name) pid = $1
  sub(/.*\) /, "") # NAME can have any character. Field K of proc(5) is now $(K - 2)
  within_name = NF < 40 # the name has a line end
  if (within_name) next
  has_input = 1
  if ($1 == "Z" && $18 < 2) next # a zombie without threads
  if ($36 == -1) next # a thread, because its end signals no parent
  parent[pid] = $2
  group[pid] = $3
  session[pid] = $4
}

# Sets `owner` for each further process that belongs to a command. Returns whether it has found one.
function assign_processes(    pid, n, found) {
  for (pid in parent) {
    if (pid in owner) continue
    if (session[pid] in session_owner) n = session_owner[session[pid]]
    else if (pid in marked) n = marked[pid]
    else if (parent[pid] in owner) n = owner[parent[pid]]
    else continue
    owner[pid] = n
    found = 1
    processes[n] = processes[n] " " pid
    if (session[pid] == pid || pid in session_owner) session_owner[pid] = kept[pid] = n
  }
  return found
}

END {
  if (!has_input) exit
  while (assign_processes()) continue
  for (pid in owner) {
    if (session[pid] in session_owner) kept[session[pid]] = target_owner["-" group[pid]] = owner[pid]
    else target_owner[pid] = owner[pid]
  }
  for (number in kept) sessions[kept[number]] = sessions[kept[number]] " " number
  for (number in target_owner) targets[target_owner[number]] = targets[target_owner[number]] " " number
  for (n in processes) printf "%s:%s:%s:%s:", n, sessions[n], processes[n], targets[n]
  print ""
}

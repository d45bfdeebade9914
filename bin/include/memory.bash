# Reads how much memory this process may use, and chooses a heap that fits. All sizes are in MiB.

heap_min=128
outside_heap=256 # for classes, compiled code and threads

# read_memory sets these.
memory_limit='' # the limit of this container or service; empty if it has none
memory_size=''  # the smaller of that limit and the memory of the machine

# choose_heap sets these.
heap_flags=()  # the options for the JVM, which the user's own options must follow
heap_size=''   # the maximum that results
heap_origin='' # "wanted", "fitted" if the memory is too small for that, or "user"

mebibytes() { # mebibytes SIZE: prints 512m, 512 MB, 1g or 1GiB in MiB; nothing if invalid
  local size=${1,,}
  size=${size//[[:space:]]/}
  [[ $size =~ ^([0-9]{1,15})([kmgt])?i?b?$ ]] || return 0
  local number=$((10#${BASH_REMATCH[1]}))
  case "${BASH_REMATCH[2]}" in
    t) printf '%s' "$((number << 20))" ;;
    g) printf '%s' "$((number << 10))" ;;
    m) printf '%s' "$number" ;;
    k) printf '%s' "$((number >> 10))" ;;
    *) printf '%s' "$((number >> 20))" ;;
  esac
}

# Lowers `memory_limit` to the limit in FILE of the cgroup in FOLDER, and of its parents up to MOUNT.
lower_limit() { # lower_limit MOUNT FOLDER FILE
  local folder=${2%/} bytes
  while [[ $folder == "$1"* ]]; do
    # A cgroup without a limit has the word "max" in version 2, and a number of 19 digits in version 1.
    if read -r bytes 2> /dev/null < "$folder/$3" && [[ $bytes =~ ^[0-9]{1,18}$ ]]; then
      [ -n "$memory_limit" ] && ((memory_limit <= bytes >> 20)) || memory_limit=$((bytes >> 20))
    fi
    folder=${folder%/*}
  done
}

read_memory() {
  [ -z "$memory_size" ] || return 0
  local v1='' v2='' controllers path root mount rest file name kibibytes
  while IFS=: read -r _ controllers path; do
    case ",$controllers," in
      ,,) v2=$path ;;
      *,memory,*) v1=$path ;;
    esac
  done 2> /dev/null < /proc/self/cgroup || true
  while read -r _ _ _ root mount rest; do
    case "$rest," in
      *' - cgroup2 '*) path=$v2 file=memory.max ;;
      *' - cgroup '*[\ ,]memory,*) path=$v1 file=memory.limit_in_bytes ;;
      *) continue ;;
    esac
    # In a container, the mount may begin at the container's own cgroup.
    lower_limit "$mount" "$mount${path#"${root%/}"}" "$file"
  done 2> /dev/null < /proc/self/mountinfo || true
  memory_size=${memory_limit:-$((1 << 40))}
  if read -r name kibibytes _ 2> /dev/null < /proc/meminfo && [ "$name" = MemTotal: ]; then
    ((memory_size <= kibibytes >> 10)) || memory_size=$((kibibytes >> 10))
  fi
}

# Sets `heap_size` to WANTED, or to less if this many JVMs would not fit into the memory. Beside its heap,
# a JVM needs `outside_heap`, and a quarter of the heap's size for network buffers and the garbage collector.
fit_heap() { # fit_heap WANTED JVMS
  read_memory
  heap_size=$(((memory_size / $2 - outside_heap) * 4 / 5))
  heap_size=$((heap_size > $1 ? $1 : heap_size < heap_min ? heap_min : heap_size))
}

# WANTED is the heap that suits the command. The user overrides it with SIZE, such as 4g, unless that is
# empty, and with the options for Java. SETTING names the source of SIZE in an error message.
#
# The JVM does not start if the initial size exceeds the maximum. So a small -Xmx lowers the initial
# size, and a large -Xms raises the default.
choose_heap() { # choose_heap WANTED SETTING SIZE JAVA_OPTION...
  local size option initial maximum=''
  fit_heap "$1" 1
  size=$heap_size heap_origin=wanted
  ((size == $1)) || heap_origin=fitted
  if [ -n "$3" ]; then
    size=$(mebibytes "$3") heap_origin=user
    [ "${size:-0}" -ge "$heap_min" ] || fail 2 "$2 is '$3': give at least ${heap_min}m, with the unit, for example 512m or 4g"
  fi
  for option in "${@:4}"; do
    case "$option" in
      -Xmx* | -XX:MaxHeapSize=*) maximum=$(mebibytes "${option##*[x=]}") heap_origin=user ;;
      -Xms* | -XX:InitialHeapSize=*)
        initial=$(mebibytes "${option##*[s=]}")
        [ -n "$3" ] || [ "${initial:-0}" -le "$size" ] || size=$initial heap_origin=user
        ;;
    esac
  done
  heap_size=${maximum:-$size}
  # shellcheck disable=SC2034 # server.bash uses heap_flags.
  heap_flags=("-Xms$((heap_size < size ? heap_size : size))m" "-Xmx${size}m")
}

# Checks the result of choose_heap for a node. The kernel kills a process that exceeds its memory limit,
# and the process cannot log the cause.
check_node_heap() {
  local needed=$((heap_size * 5 / 4 + outside_heap))
  if [ -z "$memory_limit" ] || ((needed <= memory_limit)); then
    [ "$heap_origin" != fitted ] ||
      printf 'lockstep: the heap is %s MiB, to fit into %s MiB of memory. LOCKSTEP_HEAP sets another size\n' "$heap_size" "$memory_size" >&2
  elif [ "$heap_origin" = user ]; then
    printf 'lockstep: warning: a node with a heap of %s MiB needs %s MiB of memory, but the limit is %s MiB, so the kernel may kill it. Raise the limit, or lower the heap\n' \
      "$heap_size" "$needed" "$memory_limit" >&2
  else
    fail 2 "the memory limit of this container or service is $memory_limit MiB, but a node needs at least $needed MiB. Raise the limit, or set LOCKSTEP_HEAP=${heap_min}m to start anyway"
  fi
}

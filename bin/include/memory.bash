# Reads how much memory this process may use, and chooses a heap that fits. All sizes are in MiB.

heap_min=128
outside_heap=256 # for classes, compiled code and threads
heap_max=262144

# A revision of the history weighs 1,300 bytes in memory, and a key 220. In a snapshot, a small one has a few dozen.
state_factor=64
gzip_factor=16

heap_setting='' heap_text='' # find_node_heap sets these
data_heap=''                 # estimate_data_heap sets it

# read_memory sets these.
memory_limit='' # the limit of this container or service; empty if it has none
memory_size=''  # the smaller of that limit and the memory of the machine
memory_available='' # the memory of the machine that no other process needs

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
  memory_available=$memory_size
  while read -r name kibibytes _; do
    [[ $name != MemTotal: ]] || ((memory_size <= kibibytes >> 10)) || memory_size=$((kibibytes >> 10))
    # shellcheck disable=SC2034 # class-cache.bash uses it.
    [[ $name != MemTotal: && $name != MemAvailable: ]] || memory_available=$((kibibytes >> 10))
  done 2> /dev/null < /proc/meminfo || true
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
  fit_heap "$(($1 < heap_max ? $1 : heap_max))" 1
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

# Sets `heap_setting` and `heap_text` from the options of a node. The option overrides the variable, and the variable
# overrides the file. Both are empty if none sets the heap.
# shellcheck disable=SC2034 # server.bash uses heap_setting.
find_node_heap() { # find_node_heap ARGUMENT...
  local argument before='' file
  plain_value "${LOCKSTEP_CONFIG:-}"
  file=$heap_text heap_setting='' heap_text=''
  for argument in "$@"; do
    [[ $before != --heap && $before != --config ]] || argument=$before=$argument
    case "$argument" in
      --heap=*) heap_setting=--heap heap_text=${argument#*=} ;;
      --config=*) file=${argument#*=} ;;
    esac
    before=$argument
  done
  if [ -n "$heap_setting" ]; then
    return
  elif [ -n "${LOCKSTEP_HEAP+set}" ]; then
    heap_setting=LOCKSTEP_HEAP
    plain_value "$LOCKSTEP_HEAP"
  elif [[ -f $file && -r $file ]]; then # Only the program may read a pipe.
    read_heap_line "$file"
  fi
}

# Sets `heap_text` to a value without its quotes, surrounding blanks and comment.
plain_value() { # plain_value TEXT
  local quoted=$'^[[:space:]]*("([^"]*)"|\'([^\']*)\')[[:space:]]*(#.*)?$'
  if [[ $1 =~ $quoted ]]; then
    heap_text=${BASH_REMATCH[2]}${BASH_REMATCH[3]}
  else
    heap_text=" $1"
    heap_text=${heap_text%%[[:space:]]#*}
    heap_text=${heap_text#"${heap_text%%[![:space:]]*}"}
    heap_text=${heap_text%"${heap_text##*[![:space:]]}"}
  fi
}

# Accepts the spellings that the class SettingsReader does. The node refuses a line that this function has missed.
# shellcheck disable=SC2034 # server.bash uses heap_setting.
read_heap_line() { # read_heap_line FILE
  local LC_ALL=C text=''
  local line=$'\n[ \t\f]*(--|lockstep[-_])?heap([ \t\f]*[=:]|[ \t\f])(([^\n]*\\\\\n)*[^\n]*)'
  IFS= read -r -N 1048576 text < "$1" || true
  text=${text#$'\xef\xbb\xbf'}
  text=$'\n'${text,,}
  [[ $text == *heap* ]] || return 0
  text=${text//$'\r\n'/$'\n'}
  [[ ${text//$'\r'/$'\n'} =~ $line ]] || return 0
  plain_value "${BASH_REMATCH[3]//$'\\\n'/}"
  # The node refuses curly quotes and invisible blanks, and makes them visible.
  if [[ $heap_text == *[![:ascii:]]* ]]; then heap_text=''; else heap_setting="heap in $1"; fi
}

# Sets `data_heap` to the largest heap that the state in these backups and folders can need, or to 0 if a pipe hides
# its size. A command loads one backup of a folder at a time, but all of a data directory.
# shellcheck disable=SC2034 # server.bash uses data_heap.
estimate_data_heap() { # estimate_data_heap COMMAND ARGUMENT...
  local LC_ALL=C argument file found files=() bytes magic largest=0 sum=0
  data_heap=0
  for argument in "${@:2}"; do
    [[ $argument != - && ! -p $argument ]] || return 0
    found=("$argument")
    if [[ -d $argument && $1 == recover ]]; then
      found=("$argument"/* "$argument"/*/* "$argument"/*/*/* "$argument"/*/*/*/*)
    elif [[ -d $argument && $1 != 'backup extract' ]]; then
      found=("$argument"/*)
    fi
    for file in "${found[@]}"; do
      [[ ! -f $file || ! -r $file ]] || files+=("$file")
    done
  done
  if ((${#files[@]})); then
    while read -r bytes file; do
      [[ $bytes =~ ^[0-9]+$ && -f $file ]] || continue
      IFS= read -r -d '' -n 2 magic < "$file" || true
      [[ $magic != $'\x1f\x8b' ]] || bytes=$((bytes * gzip_factor))
      sum=$((sum + bytes)) largest=$((bytes > largest ? bytes : largest))
    done < <(printf '%s\0' "${files[@]}" | xargs -0 stat -L -c '%s %n' -- 2> /dev/null)
  fi
  [ "$1" = recover ] || sum=$largest
  data_heap=$((outside_heap + (sum * state_factor >> 20)))
}

# Checks the result of choose_heap for a node. The kernel kills a process that exceeds its memory limit,
# and the process cannot log the cause.
check_node_heap() {
  local needed=$((heap_size * 5 / 4 + outside_heap))
  if [ -z "$memory_limit" ] || ((needed <= memory_limit)); then
    [ "$heap_origin" != fitted ] ||
      printf 'lockstep: the heap is %s MiB, to fit into %s MiB of memory. LOCKSTEP_HEAP sets another size\n' "$heap_size" "$memory_size" >&2
  elif [ "$heap_origin" = user ]; then
    warn "warning: a node with a heap of $heap_size MiB needs $needed MiB of memory, but the limit is $memory_limit MiB, so the kernel may kill it. Raise the limit, or lower the heap"
  else
    fail 2 "the memory limit of this container or service is $memory_limit MiB, but a node needs at least $needed MiB. Raise the limit, or set LOCKSTEP_HEAP=${heap_min}m to start anyway"
  fi
}

# Chooses and creates the class cache of the server or of the command line. A JVM starts much faster
# with the classes that a training run has loaded. The callers provide that run.
#
# The JVM silently ignores a cache from another runtime or for other jars. So CACHE.made-with records
# what the cache depends on, with the folder of the jars in its first line. All files of a package have
# the same timestamp, so only checksums can tell its builds apart.
#
# This file needs build.bash and java.bash. The server's part also needs memory.bash.
# shellcheck disable=SC2154 # These files set the variables that are not listed here.

# choose_server_cache and use_cli_cache set these.
cache=''           # the file
cache_made_with='' # the text that CACHE.made-with must have
cache_flags=()     # the options with which the JVM uses the cache; none if there is no valid one

intact_cache='' # the file whose checksum this process has verified
user_cache_folder=${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/lockstep

# The JVM does not start with our cache and an option for another archive of classes. Start scripts of
# Java services export such options. This function and the next need read_all_java_options.
options_exclude_cache() {
  case $all_java_options in
    *-Xshare:* | *SharedArchive* | *ClassList* | *ArchiveClassesAtExit=* | *+RecordDynamicDumpInfo*) ;;
    *AOTCacheOutput=* | *AOTConfiguration=*) ;;
    *) return 1 ;;
  esac
}

# The archive of another program does not fit our jars, and a package's runtime has no archive of its own.
# So let the JVM start without one, and without a warning in the output. Adds to `java_options`.
make_archives_optional() {
  [[ $all_java_options == *AOT* ]] || options_exclude_cache || return 0
  java_options=('-Xlog:aot*=off,cds*=off' "${java_options[@]}")
  override_java_option -Xshare:on -Xshare:auto
  override_java_option -XX:+RecordDynamicDumpInfo -XX:-RecordDynamicDumpInfo
  # In Lockstep's own variables, this option demands our cache.
  [[ ${java_options[*]} == *-XX:AOTMode=on* ]] || override_java_option -XX:AOTMode=on -XX:AOTMode=auto
}

override_java_option() { # override_java_option OLD NEW
  [[ $all_java_options != *"$1"* ]] || java_options+=("$2")
  [[ ${_JAVA_OPTIONS:-} != *"$1"* ]] || _JAVA_OPTIONS+=" $2" # it has priority over the arguments
}

cache_record_matches() {
  [ -r "$cache.made-with" ] && [ "$(< "$cache.made-with")" = "$cache_made_with" ]
}

# The JVM aborts if it maps a damaged cache. CACHE.sum has the checksum.
cache_is_intact() {
  [[ $intact_cache == "$cache" ]] || [[ -r $cache && -r $cache.sum && $(cksum < "$cache") == "$(< "$cache.sum")" ]] || return 1
  intact_cache=$cache
}

install_cache() { # install_cache NEW_FILE
  sync "$1" || true
  cksum < "$1" > "$cache.sum" && mv "$1" "$cache"
}

# Deletes the caches in the same folder whose installations were removed.
delete_unused_caches() { # delete_unused_caches PREFIX SUFFIX
  local record
  for record in "${cache%/*}/$1"-*."$2".made-with; do
    [ ! -f "$record" ] || [ -d "$(head -n 1 "$record")" ] || rm -f "${record%.made-with}"*
  done
}

# The server's cache is in the installation, if possible, so that one `prepare` serves all users. It also
# depends on the flags of the JVM. A training run under load adds profiles of the hot methods, and the
# file CACHE.under-load marks such a cache.
choose_server_cache() { # choose_server_cache JVM_FLAG...
  cache_made_with=$(printf '%s\n' "$server_lib" "$java" "$@" "$java_release")
  ! is_package || cache_made_with+=$'\n'$(cksum "$server_lib"/*.jar)
  cache=$server_folder/lockstep.aot
  # `prepare` must choose the cache that nodes will use, so accept one from `prepare --quick` too.
  if [ -z "${LOCKSTEP_CACHE:-}" ] && { [ -w "$server_folder" ] || server_cache_is_valid 0; }; then
    return
  fi
  local folder=${LOCKSTEP_CACHE:-${CACHE_DIRECTORY:-$user_cache_folder}} name # the second is systemd's
  name=$(printf '%s' "$server_lib" | cksum)
  cache=$folder/lockstep-${name%% *}.aot
  mkdir -p "$folder" 2> /dev/null || true
}

server_cache_is_valid() { # server_cache_is_valid LOAD_SECONDS
  [ -f "$cache" ] && cache_record_matches && cache_is_intact || return 1
  [ "$1" = 0 ] || [ -f "$cache.under-load" ] || return 1
  is_package && return
  local jar
  for jar in "$server_lib"/*.jar; do
    [ ! "$jar" -nt "$cache" ] || return 1
  done
}

use_server_cache() {
  options_exclude_cache || ! server_cache_is_valid 0 || cache_flags=(-XX:AOTCache="$cache" -Xlog:aot=off -Xlog:cds=off)
}

# TRAIN is a function with the arguments OUTPUT, an empty FOLDER, and LOAD_SECONDS.
ensure_server_cache() { # ensure_server_cache LOAD_SECONDS TRAIN
  server_cache_is_valid "$1" && return
  can_create_server_cache "$1" || return 0
  if command -v flock > /dev/null; then # concurrent nodes wait while one of them creates the cache
    exec 8> "$cache.lock"
    flock 8
  fi
  server_cache_is_valid "$1" || create_server_cache "$@"
  exec 8>&-
}

# Prints the reason if it fails.
can_create_server_cache() { # can_create_server_cache LOAD_SECONDS
  local needed=$(($1 == 0 ? 1024 : 2048)) # MiB, for two JVMs at the same time
  read_memory
  if [ ! -w "${cache%/*}" ] && server_cache_is_valid 0; then
    printf 'lockstep: nodes use the quick class cache %s, which this user cannot replace. To train it under load, run "%s prepare" as its owner\n' \
      "$cache" "$home/bin/lockstep"
  elif [ ! -w "${cache%/*}" ]; then
    printf 'lockstep: cannot write a class cache to %s, so this start takes some seconds more. Set LOCKSTEP_CACHE to a folder that this user can write, or run "%s prepare" once as the owner of %s\n' \
      "${cache%/*}" "$home/bin/lockstep" "$home"
  elif [ -n "$memory_limit" ] && ((memory_limit < needed)); then
    printf 'lockstep: creating the class cache needs %s MiB of memory, but the limit is %s MiB, so nodes may start more slowly. Run "%s prepare" once without the limit\n' \
      "$needed" "$memory_limit" "$home/bin/lockstep"
  elif ((memory_available < needed)); then
    printf 'lockstep: creating the class cache needs %s MiB of memory, but only %s MiB are available, so nodes may start more slowly\n' \
      "$needed" "$memory_available"
  else
    return 0
  fi >&2
  return 1
}

create_server_cache() { # create_server_cache LOAD_SECONDS TRAIN
  local duration='' scratch
  [ "$1" = 0 ] || duration=", with $1 s of load"
  printf 'Preparing a fast start (once%s) ...\n' "$duration" >&2
  rm -rf "$cache.made-with" "$cache.under-load" "$cache".new*
  delete_unused_caches lockstep aot
  scratch=$(mktemp -d "$cache.new.XXXXXX")
  "$2" "$cache.new" "$scratch" "$1" > "$scratch/log" 2>&1 || rm -f "$cache.new"
  if [ -f "$cache.new" ] && install_cache "$cache.new"; then
    [ "$1" = 0 ] || : > "$cache.under-load"
    printf '%s\n' "$cache_made_with" > "$cache.made-with"
  else
    printf 'lockstep: no class cache could be made, so nodes start more slowly. If the machine was busy, run "%s prepare" again later. The last lines of the attempt:\n' \
      "$home/bin/lockstep" >&2
    # The JVM reports on its class cache after the failure, and stack frames would fill the rest.
    grep -v -E '^(\[.*\]\[(aot|cds)[] ,]|[[:space:]]+(at |\.\.\. )|Picked up |.*AOT)' "$scratch/log" | tail -n 10 >&2 || true
  fi
  rm -rf "$scratch"
}

# Each user has a cache for the command line, which the first command creates, unless a valid one is beside
# the folder of the jars, as in the image. Without a cache a command only starts more slowly, so no failure
# here is an error. TRAIN is a function. Its argument is the option that makes the JVM write the cache.
# shellcheck disable=SC2034 # lockstep-cli uses cache_flags.
use_cli_cache() { # use_cli_cache TRAIN
  local folder=${LOCKSTEP_CACHE:-$user_cache_folder} sums
  [ -n "${LOCKSTEP_CACHE:-}" ] || is_package || folder=${cli_lib%/*}
  # The first checksum names the cache, and the others are those of the jars. One call saves a process.
  sums=$(printf '%s\n' "$cli_lib" "$java_file" | cksum - "$cli_lib"/*.jar)
  cache=${cli_lib%/*}/cli-${sums%% *}.classes
  cache_made_with=$cli_lib$'\n'$java_release${sums#*$'\n'}
  if [ -n "${LOCKSTEP_CACHE:-}" ] || ! cache_record_matches || ! cache_is_intact; then
    [ -d "$folder" ] || mkdir -p "$folder" 2> /dev/null || return 0
    # The JVM executes what the cache holds. Under sudo, HOME can be that of another user.
    [ -O "$folder" ] || return 0
    cache=$folder/${cache##*/}
    if ! cache_record_matches || { [ -f "$cache" ] && ! cache_is_intact; }; then
      { [ -w "$folder" ] && (create_cli_cache "$1"); } || return 0
    fi
  fi
  [ ! -f "$cache" ] || cache_flags=(-XX:AOTCache="$cache" -Xlog:aot=off -Xlog:cds=off)
}

create_cli_cache() { # create_cli_cache TRAIN
  if command -v flock > /dev/null; then # concurrent commands do not wait, and start without a cache
    { exec 8> "$cache.lock"; } 2> /dev/null && flock -n 8 || return 1
  fi
  [ ! -t 2 ] || printf 'Preparing a fast start (once) ...\n' >&2
  delete_unused_caches cli classes
  rm -f "$cache" "$cache".new*
  "$1" "-XX:AOTCacheOutput=$cache.new$$" < /dev/null > /dev/null 2>&1 && install_cache "$cache.new$$" 2> /dev/null
  rm -f "$cache".new*
  # Also after a failure, which each later command would otherwise repeat.
  { printf '%s\n' "$cache_made_with" > "$cache.made-with"; } 2> /dev/null
}

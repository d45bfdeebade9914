# Starts the JVM of the server's program. bin/lockstep sources this file after build.bash.

# shellcheck disable=SC2154 # launcher.bash and build.bash set home, server_folder and server_lib.
source "$home/bin/include/java.bash"
source "$home/bin/include/memory.bash"
source "$home/bin/include/class-cache.bash"
source "$home/bin/include/locale.bash"

default_heap=1024 # MiB
native_flags=()   # set_up_server sets it
command_line=("$@")

jvm_flags=(
  --add-opens java.base/java.lang=ALL-UNNAMED
  --add-opens java.base/java.lang.reflect=ALL-UNNAMED
  --add-opens java.base/java.io=ALL-UNNAMED
  --add-opens java.base/java.util=ALL-UNNAMED
  --add-opens java.base/sun.nio.ch=ALL-UNNAMED
  --add-exports java.base/jdk.internal.ref=ALL-UNNAMED
  --add-exports java.base/sun.nio.ch=ALL-UNNAMED
  --enable-native-access=ALL-UNNAMED
  --sun-misc-unsafe-memory-access=allow
  -Dchronicle.analytics.disable=true
  # Chronicle calls only a few C library functions. Generating code for these calls would take
  # longer than the calls themselves.
  -Djnr.ffi.asm.enabled=false
  # Netty's events for JDK Flight Recorder would initialize the recorder at the first connection.
  -Dio.netty.jfr.enabled=false
  -XX:+UseG1GC
  # These flags keep GC pauses short with a million keys. The young generation has a fixed size, and
  # survivors are copied only once. Each mixed collection takes only a few old regions. Values of 1
  # MiB are not humongous objects.
  -XX:NewSize=32m
  -XX:MaxNewSize=32m
  -XX:MaxTenuringThreshold=0
  -XX:MaxGCPauseMillis=20
  -XX:G1MixedGCCountTarget=32
  -XX:G1HeapRegionSize=4m
  -XX:+UseCompactObjectHeaders
  # If a user asks for huge pages and the kernel has none, the JVM would print a warning into the
  # output of each command.
  -Xlog:pagesize=off
  # Return the memory that the JIT compilers have freed. The C library would keep it.
  -XX:TrimNativeHeapInterval=10000
  # With another library than glibc, the JVM would print a warning into the output of each command.
  -Xlog:trimnative=off
  # Do not inline the recursive tree methods into themselves. That costs the JIT compiler a seventh
  # more time, and the code runs no faster.
  -XX:MaxRecursiveInlineLevel=0
  # Call large compiled methods instead of inlining them into each caller. This saves the JIT
  # compiler about 40 % of its time after a start.
  -XX:InlineSmallCode=500
  # With profiles from the class cache, the optimizing compiler would begin with the code of the
  # start. Let a method run more often first, so that the first requests have the processors.
  -XX:Tier2InvokeNotifyFreqLog=14
  -XX:Tier2BackedgeNotifyFreqLog=17
  -XX:+ExitOnOutOfMemoryError
  # Keep machine code out of the class cache. It may use any instruction of the processor that
  # created the cache, and the JVM does not check that the present one has them.
  -XX:+UnlockDiagnosticVMOptions
  -XX:-AOTAdapterCaching
  -XX:-AOTStubCaching
)

# Only `certs` needs Bouncy Castle. If it is on a node's class path, the first TLS connection loads
# it and takes twice as long. Its jars go last, because the class cache stays valid for any class
# path that begins with the node's.
print_class_path() { # print_class_path COMMAND
  local jars=() creators=() jar
  for jar in "$server_lib"/*.jar; do
    case "${jar##*/}" in
      bcpkix-* | bcprov-* | bcutil-*) creators+=("$jar") ;;
      *) jars+=("$jar") ;;
    esac
  done
  [ "$1" != certs ] || jars+=("${creators[@]}")
  local IFS=:
  printf '%s' "${jars[*]}"
}

# Exports a locale in which the JVM keeps the bytes of all arguments, settings and paths.
use_locale() { # use_locale ARGUMENT...
  local name texts=("$home" "$@")
  for name in "${!LOCKSTEP_@}"; do texts+=("${!name}"); done
  if choose_locale "${texts[@]}"; then
    export LC_ALL=$jvm_locale
  elif is_utf8 "${texts[@]}"; then
    fail 2 "an argument, a LOCKSTEP_ variable or the path of Lockstep is not ASCII, and this system has no UTF-8 locale: install one, such as C.UTF-8"
  else
    fail 2 "an argument, a LOCKSTEP_ variable or the path of Lockstep has bytes that are not UTF-8: use a name in UTF-8"
  fi
}

# Chooses all that the JVM needs, except the heap. Builds the program if it is missing.
set_up_server() { # set_up_server ARGUMENT...
  find_java
  # Marking starts late, to avoid cycles that free nothing. Java 27 has renamed the option.
  if ((java_version < 27)); then
    jvm_flags+=(-XX:InitiatingHeapOccupancyPercent=75)
  else
    jvm_flags+=(-XX:G1IHOP=75)
  fi
  build_unless server_is_built build_programs once
  # A package ships its native libraries unpacked, so it needs no temporary directory that allows
  # loading libraries.
  local folder
  folder=$server_folder/native/$(uname -m)
  [ ! -d "$folder" ] || native_flags=("-Djava.library.path=$folder")
  use_locale "$@"
  choose_server_cache "${jvm_flags[@]}"
}

choose_server_heap() { # choose_server_heap WANTED_MIB
  split_java_options "${LOCKSTEP_JAVA_OPTS:-}"
  read_all_java_options
  heap_setting=LOCKSTEP_HEAP heap_text=${LOCKSTEP_HEAP:-}
  [ "${command_line[0]:-}" != node ] || find_node_heap "${command_line[@]}"
  choose_heap "$1" "$heap_setting" "$heap_text" "${java_options[@]}"
  [ -n "$heap_setting" ] || heap_flags+=(-Dlockstep.heapIsDefault=true)
}

# Chooses the heap of a command that loads a whole state. An unused maximum costs nothing.
choose_data_heap() { # choose_data_heap COMMAND ARGUMENT...
  fit_heap "$default_heap" 1
  local node_heap=$heap_size
  estimate_data_heap "$@"
  choose_server_heap "$((data_heap == 0 ? heap_max : data_heap > default_heap ? data_heap : default_heap))"
  [ "$heap_origin" = user ] || heap_flags+=("-Xms${node_heap}m")
  # The program catches the error, removes its files, and names the heap to set.
  heap_flags+=(-XX:-ExitOnOutOfMemoryError "-Dlockstep.dataHeap=$data_heap" "-Dlockstep.nodeHeap=$node_heap")
}

# The training run for the class cache starts a node with and without TLS.
train_server() ( # train_server OUTPUT FOLDER LOAD_SECONDS
  split_java_options ''
  read_all_java_options
  # Only a conflict removes the variables, because the run may need one of their other options.
  if [[ $all_java_options == *AOT* ]] || options_exclude_cache; then
    unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
  fi
  "$java" "${jvm_flags[@]}" -XX:TieredStopAtLevel=1 -cp "$(print_class_path certs)" io.lockstep.ops.Main \
    rehearse --certificate --data "$2" || true
  "$java" "${jvm_flags[@]}" "${native_flags[@]}" -Xms1g -Xmx1g -XX:AOTCacheOutput="$1" \
    -cp "$(print_class_path rehearse)" io.lockstep.ops.Main rehearse --data "$2" --load "$3"
)

# Replaces this process by the JVM. It needs set_up_server and choose_server_heap.
exec_server() { # exec_server COMMAND ARGUMENT...
  use_server_cache
  make_archives_optional
  unset LOCKSTEP_CACHE # only for the launcher; the program has no such option
  exec "$java" "${jvm_flags[@]}" "${native_flags[@]}" "${cache_flags[@]}" "${heap_flags[@]}" "${locale_flags[@]}" \
    "${java_options[@]}" -cp "$(print_class_path "$1")" io.lockstep.ops.Main "$@"
}

# Replaces this process by the small JVM of `up`, which starts each node with bin/lockstep.
exec_up() { # exec_up up ARGUMENT...
  # A maximum heap could be below an -Xms in _JAVA_OPTIONS.
  local flags=(-Xms8m -XX:TieredStopAtLevel=1 -XX:-UsePerfData --enable-native-access=ALL-UNNAMED "-Dlockstep.launcher=$home/bin/lockstep")
  # A package may be read-only or belong to another user, so its data goes into the current folder.
  is_package || flags+=("-Dlockstep.up.data=$home/data" -Dlockstep.up.command=bin/lockstep)
  set_up_server "$@"
  fit_heap "$default_heap" 3
  export LOCKSTEP_HEAP=${LOCKSTEP_HEAP:-${heap_size}m}
  java_options=() # LOCKSTEP_JAVA_OPTS is for the nodes
  read_all_java_options
  make_archives_optional
  exec "$java" "${flags[@]}" "${locale_flags[@]}" "${java_options[@]}" -cp "$(print_class_path up)" io.lockstep.ops.Main "$@"
}

# Runs a command with a heap that suits it, and with the class cache if there is one.
run_server() { # run_server COMMAND ARGUMENT...
  set_up_server "$@"
  case "$1" in
    restore | recover | 'backup '*) choose_data_heap "$@" ;;
    *) choose_server_heap "$default_heap" ;;
  esac
  exec_server "$@"
}

# Finds a Java runtime, and reads the user's options for it.

# find_java sets these.
java=''         # the program, as the search has found it
java_file=''    # the same program within its runtime, if `java` is a link
java_version='' # the major version
java_release='' # a text that changes with each update of the runtime

# A package's own runtime comes first.
find_java() {
  # shellcheck disable=SC2154 # The launcher sets home.
  for java in "$home/runtime/bin/java" "${JAVA_HOME:+$JAVA_HOME/bin/java}" "$(command -v java || true)" /usr/lib/jvm/*/bin/java; do
    [ -x "$java" ] || continue
    read_java_release
    [[ $java_release =~ (JAVA_VERSION=|version )\"([0-9]+) ]] || continue
    java_version=${BASH_REMATCH[2]}
    ((java_version < 25)) || return 0
  done
  fail 1 "needs a Java runtime 25 or newer, and found none in JAVA_HOME, on the PATH or under /usr/lib/jvm. Install one (for example Temurin 25) or set JAVA_HOME."
}

# Reading the release file is faster than starting Java.
read_java_release() {
  java_file=$java java_release=''
  [ -r "${java_file%/bin/java}/release" ] || java_file=$(readlink -f "$java")
  local file=${java_file%/bin/java}/release
  [ ! -r "$file" ] || IFS= read -r -d '' java_release < "$file" || true
  [[ $java_release != *JAVA_VERSION=\"[0-9]* ]] || return 0
  # This is a wrapper, such as that of a version manager.
  java_file=$java
  java_release=$(
    unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS # the JVM would print them
    "$java" -version 2>&1 < /dev/null || true
  )
}

# Sets `java_options` to the words of the text.
# shellcheck disable=SC2034 # The launchers use java_options.
split_java_options() { # split_java_options TEXT
  java_options=()
  [ -z "$1" ] || read -r -a java_options < <(printf '%s\n' "$1") # <<< may need a temporary file
}

# Sets `all_java_options` to the text of all options that the JVM gets from the user: those of its three
# variables, of `java_options`, and of the files that they name.
read_all_java_options() {
  all_java_options=" ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-} ${java_options[*]}"
  local rest=$all_java_options file
  local reference="([[:space:]]@|-XX:VMOptionsFile=|-XX:Flags=)(\"[^\"]*\"|'[^']*'|[^[:space:]]*)(.*)"
  while [[ ($rest == *@* || $rest == *File=* || $rest == *Flags=*) && $rest =~ $reference ]]; do
    file=${BASH_REMATCH[2]//[\"\']/} rest=${BASH_REMATCH[3]}
    [[ ! -f $file || ! -r $file ]] || all_java_options+=" $(< "$file")"
  done
}

# The common start of the developers' scripts: lockstep-bench, -conformance, -faults, -fuzz and -sim.
# Sets `home` to the checkout. The packages do not contain this file.
set -euo pipefail

home=$(cd "${BASH_SOURCE[0]%/*}/../.." && pwd)
source "$home/bin/include/build.bash"

fail() { # fail STATUS MESSAGE
  printf '%s: %s\n' "${0##*/}" "$2" >&2
  exit "$1"
}

# Builds a module, unless no source of any module has changed since the last such build. Sets `java`, and
# `class_path` to the module's classes, tests and libraries.
# PHASE is test-compile, or package for a script that starts nodes.
# shellcheck disable=SC2034 # The scripts use java and class_path.
use_module() { # use_module MODULE PHASE MAVEN_OPTION...
  local target=$home/$1/target
  local libraries=$target/$1.classpath
  java=$("$home/bin/lockstep" java)
  build_unless module_is_current build_module "$@"
  class_path=$target/test-classes:$target/classes:$(< "$libraries")
}

# The file `libraries` has the time at which the last build began.
module_is_current() {
  local pom sources=()
  for pom in "$home"/{.,*,*/*}/pom.xml; do sources+=("$pom" "${pom%/*}/src"); done
  [ -f "$libraries" ] && ! has_newer_source "$libraries" "${sources[@]}"
}

build_module() { # build_module MODULE PHASE MAVEN_OPTION...
  printf 'Building %s ...\n' "$1" >&2
  mkdir -p "$target"
  rm -f "$libraries" "$libraries.new"
  touch "$libraries.began"
  run_maven "$1" "$2" dependency:build-classpath -DskipTests "-Dmdep.outputFile=target/$1.classpath.new" "${@:3}"
  touch -r "$libraries.began" "$libraries.new"
  mv "$libraries.new" "$libraries"
}

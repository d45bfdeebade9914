# Finds the jars of the server and of the command line. In a checkout, it also builds them.

# A package has lib beside bin. In a checkout, the build creates the two folders under target.
# shellcheck disable=SC2154 # The launcher sets home.
server_folder=${home:-/} cli_lib=$home/lib/cli
[ -d "$home/lib" ] || server_folder=$home/ops/target/lockstep
[ -d "$cli_lib" ] || cli_lib=$home/clients/cli/target/lib
server_lib=$server_folder/lib

is_package() {
  [ -d "$home/lib" ]
}

server_is_built() {
  local jars=("$server_lib"/ops-*.jar)
  [ -e "${jars[0]}" ]
}

cli_is_built() {
  local jars=("$cli_lib"/lockstep-cli-*.jar)
  is_package || [ -e "${jars[0]}" ]
}

# Whether a source is newer than FILE. The sources are relative to the checkout, and can be folders or
# links. The time of a folder shows that a file was deleted.
has_newer_source() { # has_newer_source FILE SOURCE...
  [ -n "$(cd "$home" && find -L "${@:2}" -newer "$1" -print -quit 2> /dev/null)" ]
}

# Whether a source is newer than every output of the build, for example after `git pull`.
server_is_outdated() {
  ! is_package && server_is_built || return 1
  local newest=$server_lib file
  for file in "$server_lib"/*.jar "$home"/ops/target/lockstep-*.tar.gz; do
    [ "$newest" -nt "$file" ] || newest=$file
  done
  has_newer_source "$newest" pom.xml clients/pom.xml {parsers,raft-core,statemachine-kv,service,frontend,http-api,etcd-api,zookeeper-api,ops,clients/java,clients/cli}/{pom.xml,src/main}
}

# Builds a module and those that it needs, up to a phase of Maven. Leaves out the archives.
run_maven() { # run_maven MODULE PHASE ARGUMENT...
  command -v mvn > /dev/null || fail 1 "Lockstep is not built. Install Maven (mvn) and run this command again."
  # Libraries of another version must not stay on the class path.
  [ "$2" != package ] || rm -f "$home"/{ops/target/lockstep,clients/cli/target}/lib/*.jar "$home"/server-jar/target/classes/META-INF/lockstep/*/*.jar
  # Shows one line for each module, and the errors.
  (cd "$home" && mvn -B -T 2 -Dassembly.skipAssembly -Dlicense.skipAddThirdParty -am -pl "$@") |
    sed -u -E 's|^\[INFO\] Building (.*[^ ]) +(\[[0-9]+/[0-9]+\])$|  \2 \1|; /\[(INFO|WARNING)\]/d' >&2 ||
    fail 1 "the build failed; see the messages above"
}

build_programs() { # build_programs REASON
  printf 'Building Lockstep (%s; tests are left out) ...\n' "$1" >&2
  run_maven ops package -Dmaven.test.skip -Dspring.skip
}

# Runs BUILD unless the function CHECK succeeds. Concurrent commands wait while one of them builds.
build_unless() { # build_unless CHECK BUILD...
  "$1" && return
  if command -v flock > /dev/null; then
    mkdir -p "$home/target"
    exec 7> "$home/target/build.lock"
    flock 7
  fi
  "$1" || "${@:2}"
  exec 7>&-
}

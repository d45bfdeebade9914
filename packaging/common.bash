# The settings and functions that the scripts of this folder share.
# shellcheck shell=bash disable=SC2034 # The scripts use the variables.
shopt -s inherit_errexit
top=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)

fail() { # fail MESSAGE
  printf '%s: %s\n' "${0##*/}" "$1" >&2
  exit 1
}

require() { # require PROGRAM...
  local program
  for program; do
    command -v "$program" > /dev/null || fail "install $program: see RELEASING.md"
  done
}

property() { # property NAME: prints a property of pom.xml
  sed -n "s|^ *<$1>\(.*\)</$1>\$|\1|p" "$top/pom.xml"
}

has_placeholders() {
  [[ "$(property release.url) $(property release.email)" == *.invalid* ]]
}

# Prints the name of the published image: ghcr.io/owner/name for https://github.com/Owner/Name.
image_repository() {
  property release.url | sed -E 's|.*|\L&|; s|^https?://||; s|(\.git)?/*$||; s|^(www\.)?github\.com/|ghcr.io/|'
}

# Prints the place to which `helm push` adds the chart.
chart_repository() {
  printf 'oci://%s/charts\n' "$(dirname "$(image_repository)")"
}

# Sets `work` to an empty folder that is deleted at the exit.
make_work_folder() {
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
}

# Sets `python` to an interpreter that can build a wheel. The last candidate is that of .ci/install.
find_python() {
  for python in "${PYTHON:-python3}" /opt/lockstep-tests/python-3.10/bin/python3; do
    ! "$python" -c 'import setuptools.command.bdist_wheel' 2> /dev/null || return 0
  done
  fail "set PYTHON to a Python 3.10 or newer that has setuptools 70.1 or newer"
}

# Prefers the Go of .ci/install.
find_go() {
  PATH=/opt/lockstep-tests/go-1.26/bin:$PATH
  require go
}

# Writes a tar.gz that depends only on the names and contents of the files.
archive() { # archive FOLDER FILE
  tar -c -C "${1%/*}" --format=gnu --sort=name --mtime="@$SOURCE_DATE_EPOCH" \
    --owner=root:0 --group=root:0 --mode=u+w,go+rX,go-w "${1##*/}" | gzip -n > "$2"
}

version=$(property revision)
# The files of a release must not depend on the clock or on the settings of the user.
SOURCE_DATE_EPOCH=$(date -d "$(property project.build.outputTimestamp)" +%s)
export SOURCE_DATE_EPOCH TZ=UTC LC_ALL=C.UTF-8
umask 022

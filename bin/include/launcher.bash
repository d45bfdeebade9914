# The common start of lockstep and lockstep-cli. Sets `home` to the folder of the package or checkout.
#
# Unless bash has the option -p, it obeys BASH_ENV, SHELLOPTS, BASHOPTS and exported functions before the
# first line of a script. "#!/usr/bin/env bash" cannot pass that option. So if the caller has one of these
# settings, the launcher starts again with -p, and with the environment that the caller gave it.
# The file of BASH_ENV adds only the LOCKSTEP_ variables that the caller lacks: CI systems pass settings there.
#
# Until then, any command could be an alias or a function, and any option or trap could be set. The
# launcher's first line makes the way to this file safe:
#   POSIXLY_CORRECT   lets set, trap, unset and "." win over functions with these names
#   \                 prevents an alias
#   &> /dev/null      hides the output of xtrace and of a trap on DEBUG
# The next lines set `self` to the launcher's real path. They prefer $0, because a variable can replace BASH_SOURCE.
# shellcheck disable=SC2154 # The launcher sets self and shell_flags.

# These are all commands that run before the restart.
unset -f enable env exec export local read return set shopt source trap true uname unset
unset POSIXLY_CORRECT
# The rest needs Linux and a newer bash than that of macOS. Only a checkout has the portable script.
if [[ -f ${self%/*}/lockstep-portable ]]; then
  case $(uname -s 2> /dev/null) in
    Linux | '') ;;
    *) exec sh "${self%/*}/lockstep-portable" "$@" ;;
  esac
elif ! enable mapfile 2> /dev/null; then
  echo "lockstep: this package is for Linux: download lockstep.jar, and run 'java -jar lockstep.jar'" >&2
  exit 1
fi
home=${self%/*/*} startup_file=${BASH_ENV-}
source "$home/bin/include/environment.bash" 2> /dev/null # BASH_ENV can make a variable such as TMOUT read-only

# Reads the original environment, because the file of BASH_ENV can unset that variable.
caller_has_bash_settings() {
  local LC_ALL=C entries=''
  read -r -N 99999999 entries < /proc/self/environ
  [[ $entries == *BASH_ENV=* || $entries == *SHELLOPTS=* || $entries == *BASHOPTS=* || $entries == *BASH_FUNC_* ]]
} 2> /dev/null

# The flag p alone could also come from one of the settings. Only the restart gives "-p --".
was_started_with() { # was_started_with OPTIONS
  local word words=''
  [[ $- == *p* ]] || return 1
  while IFS= read -r -d '' word && [[ $word != "$0" ]]; do words+="$word "; done < /proc/self/cmdline
  [[ $words == *" $1 "* ]]
}

# The Debian packages begin with -p, so another bash must run the file.
import_startup_variables() {
  local LC_ALL=C entry
  while IFS= read -r -d '' entry; do
    [[ ! $entry =~ ^LOCKSTEP_[A-Za-z0-9_]*= ]] || export "${entry?}"
  done < <(BASH_ENV=$startup_file "$BASH" -c '/usr/bin/env -0 >&9' 9>&1 &> /dev/null < /dev/null)
}

restore_callers_variables() {
  local LC_ALL=C entry names=' '
  while IFS= read -r -d '' entry; do
    [[ $entry =~ ^LOCKSTEP_[A-Za-z0-9_]*= ]] || continue
    export "${entry?}"
    [[ -z ${entry#*=} ]] || names+="${entry%%=*} "
  done < /proc/self/environ
  # A token from the file would outrank the caller's token file.
  [[ $names != *' LOCKSTEP_AUTH_TOKEN_FILE '* || $names == *' LOCKSTEP_AUTH_TOKEN '* ]] || export -n LOCKSTEP_AUTH_TOKEN
} 2> /dev/null

if caller_has_bash_settings && ! was_started_with '-p --'; then
  if [[ $startup_file ]] && was_started_with -p; then import_startup_variables; fi
  shopt -u nocasematch localvar_inherit 2> /dev/null
  # A signal that the file of BASH_ENV ignores would stay ignored. Those that the caller ignores do stay so.
  for ((signal = 1; signal <= 64; signal++)); do trap - "$signal"; done 2> /dev/null
  restore_callers_variables
  compare_environments self LOCKSTEP_ 2> /dev/null
  exec env "${lockstep_changes[@]}" "$BASH" -p -- "$0" "$@"
fi
set -euo pipefail
[[ $shell_flags != *x* ]] || set -x # for `bash -x bin/lockstep`

# In systemd's journal, a line begins with its level. A redirected process still inherits the variable.
report() { # report SYSLOG_LEVEL MESSAGE
  local prefix=''
  if [[ ${JOURNAL_STREAM:-} && $JOURNAL_STREAM == "$(stat -L -c %d:%i /proc/self/fd/3 3>&2 2> /dev/null)" ]]; then
    prefix="<$1>"
  fi
  printf '%slockstep: %s\n' "$prefix" "$2" >&2
}

warn() { # warn MESSAGE
  report 4 "$1"
}

fail() { # fail STATUS MESSAGE
  report 3 "$2"
  exit "$1"
}

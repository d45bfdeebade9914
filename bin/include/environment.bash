# Keeps the caller's variables from changing how bash runs the scripts, and restores them for the user's command.
# PATH, HOME and the locale apply on purpose. launcher.bash handles the settings that act before a script begins.

unset BASH_COMPAT BASH_ENV CDPATH CHILD_MAX EXECIGNORE FUNCNEST GLOBIGNORE GLOBSORT POSIXLY_CORRECT POSIX_PEDANTIC TMOUT
shopt -u inherit_errexit 2> /dev/null || true # it outlasts the POSIX mode
# The first two now have the options of this shell. Unsetting the third would close its descriptor.
export -n SHELLOPTS BASHOPTS BASH_XTRACEFD

# Sets `lockstep_changes` to the arguments of env that restore the environment with which a process was
# started. Bash and the launcher have changed some variables. The others stay out of the arguments,
# which every user can read. New variables whose names begin with PREFIX stay.
compare_environments() { # compare_environments PID [PREFIX]
  export -n lockstep_changes
  lockstep_changes=()
  local -A present=() original=()
  local LC_ALL=C entry removals=(-u _ -u SHLVL) additions=()
  while IFS= read -r -d '' entry; do present[$entry]=1; done < <(env -0)
  while IFS= read -r -d '' entry; do
    [[ $entry == ?*=* ]] || continue
    original[${entry%%=*}]=1
    # Bash changes _ and SHLVL again when it starts a program.
    [[ ${present[$entry]-} && $entry != _=* && $entry != SHLVL=* ]] || additions+=("$entry")
  done < "/proc/$1/environ" || return
  for entry in "${!present[@]}"; do
    [[ $entry != ?*=* || $entry == "${2-=}"* || ${original[${entry%%=*}]-} ]] || removals+=(-u "${entry%%=*}")
  done
  lockstep_changes=("${removals[@]}" -- "${additions[@]}")
}

# Linux drops a signal that the first process of a container does not catch.
(($$ != 1)) || trap 'exit 143' TERM

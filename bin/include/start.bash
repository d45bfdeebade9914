# Waits for the guard, and then becomes the user's command: start.bash START EXIT NUMBER COMMAND...
# START and EXIT are the descriptors of two pipes of run.bash. NUMBER is 0 unless the command is for a shard.
# The guard writes "TOKEN RUN NAME [VARIABLE=NUMBER...]" to START. NAME has escapes for printf.

# Sets `lockstep_changes` to the arguments of env that restore the environment with which the launcher was
# called. Bash and the launcher have changed some variables. The others stay out of the arguments,
# which every user can read.
compare_environments() {
  local -A present=() original=()
  local entry removals=(-u _ -u SHLVL) additions=()
  while IFS= read -r -d '' entry; do present[$entry]=1; done < <(env -0)
  while IFS= read -r -d '' entry; do
    [[ $entry == ?*=* ]] || continue
    original[${entry%%=*}]=1
    # Bash changes _ and SHLVL again when it starts a program.
    [[ ${present[$entry]-} && $entry != _=* && $entry != SHLVL=* ]] || additions+=("$entry")
  done < "/proc/$PPID/environ" || exit 76
  for entry in "${!present[@]}"; do
    [[ $entry != ?*=* || ${original[${entry%%=*}]-} ]] || removals+=(-u "${entry%%=*}")
  done
  lockstep_changes=("${removals[@]}" -- "${additions[@]}")
}

lockstep_pipe=$1 lockstep_reports=$2 lockstep_number=$3
shift 3
compare_environments
((lockstep_number == 0)) || echo "ready $lockstep_number $$ $PPID $lockstep_pipe" >&"$lockstep_reports"
exec {lockstep_reports}>&-
read -r lockstep_token lockstep_run lockstep_name lockstep_variables <&"$lockstep_pipe" || exit 76
exec {lockstep_pipe}<&-
printf -v lockstep_name %b "$lockstep_name"
[[ $1 != *=* ]] || set -- nice -n 0 -- "$@" # env would take this name for a variable
# shellcheck disable=SC2086 # Each VARIABLE=NUMBER of lockstep_variables is an argument.
exec env "${lockstep_changes[@]}" "LOCKSTEP_LOCK_NAME=$lockstep_name" "LOCKSTEP_LOCK_TOKEN=$lockstep_token" \
  "LOCKSTEP_RUN=${LOCKSTEP_RUN:+$LOCKSTEP_RUN:}$lockstep_run" $lockstep_variables "$@"

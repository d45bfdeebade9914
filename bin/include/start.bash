# Waits for the guard, and then becomes the user's command: start.bash START EXIT NUMBER COMMAND...
# START and EXIT are the descriptors of two pipes of run.bash. NUMBER is 0 unless the command is for a shard.
# The guard writes "TOKEN RUN NAME [inherit] [VARIABLE=VALUE...]" to START. NAME has escapes for printf.
# With "inherit", the command keeps START open, so that the guard can find its daemons.
# Keep this path and these arguments: after an upgrade, the workers of the earlier release still call this file.

# shellcheck source=environment.bash
source "${0%/*}/environment.bash"
# If the caller has exported these names, the comparison must find that they are missing.
export -n lockstep_{pipe,reports,number,token,run,name,variables}
lockstep_pipe=$1 lockstep_reports=$2 lockstep_number=$3
shift 3
compare_environments "$PPID" || exit 76
((lockstep_number == 0)) || echo "ready $lockstep_number $$ $PPID $lockstep_pipe" >&"$lockstep_reports"
exec {lockstep_reports}>&-
read -r lockstep_token lockstep_run lockstep_name lockstep_variables <&"$lockstep_pipe" || exit 76
if [[ $lockstep_variables == inherit* ]]; then lockstep_variables=${lockstep_variables#inherit}; else exec {lockstep_pipe}<&-; fi
printf -v lockstep_name %b "$lockstep_name"
[[ $1 != *=* ]] || set -- nice -n 0 -- "$@" # env would take this name for a variable
# shellcheck disable=SC2086 # Each VARIABLE=VALUE of lockstep_variables is an argument.
exec env "${lockstep_changes[@]}" "LOCKSTEP_LOCK_NAME=$lockstep_name" "LOCKSTEP_LOCK_TOKEN=$lockstep_token" \
  "LOCKSTEP_RUN=${LOCKSTEP_RUN:+$LOCKSTEP_RUN:}$lockstep_run" $lockstep_variables "$@"

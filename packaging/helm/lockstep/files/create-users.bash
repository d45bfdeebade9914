# Creates a user and a role for each NAME=PERMISSION of $USERS, with the options of the command line in the arguments.
# shellcheck shell=bash
set -euo pipefail
options=("$@")

lockstep() {
  /opt/lockstep/bin/lockstep "$@" "${options[@]}"
}

exists() { # exists KIND NAME: ends the script after any other failure
  local answer
  if answer=$(lockstep "$1" get "$2" 2>&1); then return; fi
  [[ $answer != *name-not-found* ]] || return 1
  echo "$answer" >&2
  exit 1
}

# The role comes last and marks the work as done. So a certificate stays revoked after its user was deleted.
for entry in $USERS; do
  name=${entry%%=*}
  if exists role "$name"; then
    echo "the role $name exists, so this job changes neither it nor the user $name"
    continue
  fi
  exists user "$name" || lockstep user put "$name" --roles "$name"
  lockstep role put "$name" --allow "${entry#*=}"
done

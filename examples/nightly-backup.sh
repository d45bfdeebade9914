#!/usr/bin/env bash
# Runs a nightly job once, although cron starts it on several hosts at the same minute, and stores its output.
#
#   nightly-backup.sh NIGHT COMMAND...      for example: nightly-backup.sh "$(date +%F)" /usr/local/bin/backup
#
# One host gets the lock and works. The others wait, and take over if it fails.
#
# LOCKSTEP_ENDPOINTS   the URLs of the nodes, separated by commas
# TTL                  the time after which another host replaces a failed one (default: 15s)
set -euo pipefail

if [ "${1:-}" != --locked ]; then
  : "${2:?usage: nightly-backup.sh NIGHT COMMAND...}"
  exec lockstep lock nightly-backup --wait 6h --ttl "${TTL:-15s}" -- "$0" --locked "$@"
fi
key=jobs/nightly-backup/$2
shift 2

status=0
answer=$(lockstep kv get "$key" 2>&1) || status=$?
case $status in
  0) echo "the night is done already" && exit 0 ;;
  1) ;; # the key does not exist
  *) echo "$answer" >&2 && exit "$status" ;;
esac

result=$("$@")
# The cluster refuses this write if the host has lost the lock, for example while it was suspended.
printf '%s' "$result" | lockstep kv put "$key" --if-revision 0 --if-lock "$LOCKSTEP_LOCK_NAME:$LOCKSTEP_LOCK_TOKEN"

# The command of `lockstep shard` in the tests with a WorkLog: task.bash WORKER
# It fails while the file WORKER.fails or SHARD.fails exists.
# It checks no grant, because the guard must end it in time.
worker=$1
exec >> "$worker.work" 8<> <(:)

log() {
  read -r now _ < /proc/uptime
  echo "$now $LOCKSTEP_SHARD $LOCKSTEP_LOCK_TOKEN $worker $1"
}

write_offset() {
  for endpoint in ${LOCKSTEP_ENDPOINTS//,/ }; do
    curl -fsS -o /dev/null -X PUT -H "If-Shard: $LOCKSTEP_LOCK_NAME;token=$LOCKSTEP_LOCK_TOKEN" \
      --data-binary "$LOCKSTEP_LOCK_TOKEN" "$endpoint/v1/kv/offsets/$LOCKSTEP_SHARD" && return
  done
}

stop=
trap stop=1 TERM
log start
write_offset || exit
until [[ $stop ]]; do
  [[ -e $worker.fails || -e $LOCKSTEP_SHARD.fails ]] && exit 3
  log work
  read -r -t 0.1 -u 8
done
read -r -t 0.3 -u 8
log stop

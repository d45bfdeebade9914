#!/usr/bin/env bash
# The shell script of the table of endings. EndingsIT describes its arguments and lines.
if [[ $1 == work ]]; then
  trap 'trap "" TERM; echo told SIGTERM; sleep 1; echo ended; exit 0' TERM
  echo working
  [[ $2 == return || $2 == exception ]] || { sleep 3600 & wait; }
  echo ended
  [[ $2 == return ]]
  exit
fi

launcher=$1 form=$2 ending=$3 name=$4
options=(--ttl "$5s") work=(bash "$0" work "$ending")
[[ $ending != max-hold ]] || options+=(--max-hold 10s)
case $form in
  semaphore) options+=(--limit 1) ;;
  once) options+=(--period p) ;;
  election) form=elect ;;
  lock.nested) form=lock work=("$launcher" lock "$name/inner" --ttl 1h -- "${work[@]}") ;;
esac
exec "$launcher" "$form" "$name" "${options[@]}" -- "${work[@]}"

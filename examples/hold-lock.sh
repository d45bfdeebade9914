#!/bin/sh
# Holds a lock over plain HTTP, with curl and jq, and works in steps. Replace `work` with your own.
# docs/how-to/hold-a-lock-over-http.md explains the rules.
#
#   hold-lock.sh NAME STEPS
#
# LOCKSTEP_ENDPOINTS   the URLs of the nodes, separated by commas
# TTL                  the seconds after which others can replace a failed holder (default: 15)
# WAIT                 the seconds to wait for the lock, at most 60 (default: 30)
#
# Exit status: 0 done, 69 no node has answered, 75 busy, 76 lost or in doubt, 1 another refusal.
set -eu

steps=${2:?usage: hold-lock.sh NAME STEPS}
name=$(jq -rn --arg name "$1" '$name | @uri')
nodes=${LOCKSTEP_ENDPOINTS:-http://127.0.0.1:8400,http://127.0.0.1:8401,http://127.0.0.1:8402},
ttl=${TTL:-15}
wait=${WAIT:-30}
timeout=$(jq -n "$ttl / 6") # three attempts fit between a due renewal and the doubt

# One step. It must take less than a quarter of the TTL, because nothing renews meanwhile.
work() { # work NUMBER
  echo "step $1 with token $token"
  while_held "/v1/kv/$name/progress" "$1" -X PUT \
    -H "If-Lock: $name;token=$token" -H "Idempotency-Key: $(new_key)"
  sleep 1
}

fail() { # fail STATUS MESSAGE
  printf 'hold-lock: %s\n' "$2" >&2
  exit "$1"
}

new_key() {
  od -An -N16 -tx1 /dev/urandom | tr -d ' \n'
}

# Prints milliseconds, by a clock that counts suspensions. Outside Linux, that is the wall clock.
now() {
  if [ -r /proc/uptime ]; then
    read -r seconds _ < /proc/uptime
    echo "${seconds%.*}${seconds#*.}0"
  else
    jq -n 'now * 1000 | floor'
  fi
}

# Sends a request to one node after the other, and sets sent, status and body.
# Fails if no node has answered by the deadline.
send() { # send DEADLINE TIMEOUT PATH BODY [CURL_OPTION...]
  deadline=$1 max_time=$2 path=$3 data=$4 first=$nodes
  shift 4
  while :; do
    node=${nodes%%,*}
    sent=$(now)
    response=$(curl -s --connect-timeout 2 --max-time "$max_time" -w '%{http_code}' \
      "$node$path" --data-raw "$data" "$@") || response=000
    body=${response%???}
    status=${response#"$body"}
    case $status in
      000 | 429 | 5??) echo "hold-lock: $node has failed with status $status" >&2 ;;
      *) return 0 ;;
    esac
    nodes=${nodes#*,}$node,
    [ "$nodes" != "$first" ] || sleep 1
    [ "$(now)" -lt "$deadline" ] || return 1
  done
}

# Sets doubt_at and renew_at from the response to an acquire or a renewal.
note_times() {
  start=$((sent + $(printf %s "$body" | jq '.waited_ms // 0')))
  doubt_at=$((start + $(printf %s "$body" | jq .expires_in_ms) - ttl * 1000 / 4))
  renew_at=$((start + $(printf %s "$body" | jq .renew_after_ms)))
  [ "$renew_at" -lt "$doubt_at" ] || renew_at=$doubt_at
}

acquire() {
  request=$(jq -n --arg owner "$$@$(uname -n)" "{ttl: \"${ttl}s\", wait: \"${wait}s\", \$owner}")
  give_up_at=$(($(now) + (wait + 30) * 1000))
  status=410 # the grant of an unanswered attempt has ended, so a new key is needed
  while [ "$status" = 410 ]; do
    send "$give_up_at" $((wait + 7)) "/v1/locks/$name:acquire" "$request" \
      -H "Idempotency-Key: $(new_key)" || fail 69 'no node has answered'
  done
  case $status in
    200) token=$(printf %s "$body" | jq .token) ;;
    423) fail 75 'another client holds the lock' ;;
    *) fail 1 "$body" ;;
  esac
  note_times
}

# Sends a request that needs the lock, and exits unless it succeeds.
while_held() { # while_held PATH BODY [CURL_OPTION...]
  send "$doubt_at" "$timeout" "$@" || fail 76 'the lock is in doubt'
  case $status in
    200 | 201) ;;
    409 | 410 | 412) fail 76 "the lock is lost: $body" ;;
    *) fail 1 "$body" ;;
  esac
}

release() {
  send $(($(now) + ttl * 1000 / 2)) "$timeout" "/v1/locks/$name:release" "{\"token\":$token}" ||
    echo 'hold-lock: the release has failed, so the lock will expire' >&2
}

acquire
trap release EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

step=1
while [ "$step" -le "$steps" ]; do
  if [ "$(now)" -lt "$renew_at" ]; then
    work "$step"
    step=$((step + 1))
  else
    while_held "/v1/locks/$name:renew" "{\"token\":$token}"
    note_times
  fi
done

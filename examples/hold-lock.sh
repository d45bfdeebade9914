#!/bin/sh
# Holds a lock over HTTP, with curl and jq, and works in steps. Replace `work` with your own.
# docs/how-to/hold-a-lock-over-http.md explains the rules.
#
#   hold-lock.sh NAME STEPS
#
# LOCKSTEP_ENDPOINTS        the URLs of the nodes, separated by commas
# LOCKSTEP_CERTS            a folder with ca.crt, and perhaps the user's tls.crt and tls.key
# LOCKSTEP_AUTH_TOKEN       the user's token
# LOCKSTEP_AUTH_TOKEN_FILE  a file with only that token, if the variable above is not set
# TTL                       the seconds after which others can replace a failed holder (default: 15)
# WAIT                      the seconds to wait for the lock, at most 60 (default: 30)
#
# Exit status: 0 done, 69 no node has answered, 75 busy, 76 lost or in doubt, 1 another refusal.
set -eu

steps=${2:?usage: hold-lock.sh NAME STEPS}
name=$(jq -rn --arg name "$1" '$name | @uri')
endpoints=${LOCKSTEP_ENDPOINTS:-127.0.0.1:8400,127.0.0.1:8401,127.0.0.1:8402}
certs=${LOCKSTEP_CERTS:-}
auth_file=${LOCKSTEP_AUTH_TOKEN_FILE:-}
[ -z "${LOCKSTEP_AUTH_TOKEN:-}" ] || auth_file=
auth_token=$(printf %s "${LOCKSTEP_AUTH_TOKEN:-}" | tr -d '[:space:]')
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

# Keeps the last token while the file is being replaced.
read_auth_file() {
  content=$(tr -d '[:space:]' 2> /dev/null < "$auth_file") || content=
  auth_token=${content:-$auth_token}
}

# Prints the URL of an endpoint. A token leaves the machine without TLS only after http://.
url_of() { # url_of ENDPOINT
  loopback='(localhost|127(\.(25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])){3}|\[[0:]*:0*1])(:[0-9]+)?'
  scheme=http://
  [ -z "$auth_token" ] || printf '%s\n' "${1%/}" | grep -Eiqx "$loopback" || scheme=https://
  [ -z "$certs" ] || scheme=https://
  case $1 in *://*) scheme= ;; esac
  printf %s "$scheme${1%/}"
}

# Passes the token on the standard input, because all users of a machine can read arguments.
curl_as_user() { # curl_as_user CURL_ARGUMENT...
  [ -z "$certs" ] || set -- "$@" --cacert "$certs/ca.crt"
  if [ -n "$certs" ] && [ -f "$certs/tls.crt" ]; then
    # For curl, a colon in this path would begin a password.
    set -- "$@" --cert "$(printf %s "$certs" | sed 's/[:\\]/\\&/g')/tls.crt" --key "$certs/tls.key"
  fi
  printf '%s\n' "${auth_token:+Authorization: Bearer $auth_token}" | curl -H @- "$@"
}

# Prints why a connection has failed.
cause_of() { # cause_of CURL_STATUS CURL_OUTPUT
  case $1 in
    35) remedy='. If the port has no TLS, write the endpoint with http://, which encrypts nothing' ;;
    60) remedy=". Give the cluster's ca.crt in LOCKSTEP_CERTS, and a host name of the node's certificate" ;;
    *) remedy= ;;
  esac
  printf '%s%s' "$(printf '%s\n' "$2" | sed -n 's/.*curl: ([0-9]*) //p')" "$remedy"
}

# Sends a request to one node after the other, and sets sent, status and body.
# Fails if no node has answered by the deadline.
send() { # send DEADLINE TIMEOUT PATH BODY [CURL_OPTION...]
  deadline=$1 max_time=$2 path=$3 data=$4 first=$nodes
  shift 4
  while :; do
    node=${nodes%%,*}
    [ ! -f "$auth_file" ] || read_auth_file
    sent=$(now)
    if response=$(curl_as_user -sS --connect-timeout 2 --max-time "$max_time" -w '%{http_code}' \
      "$node$path" --data-raw "$data" "$@" 2>&1); then
      body=${response%???}
      status=${response#"$body"}
      case $status in
        429 | 5??) cause="status $status" ;;
        *) return 0 ;;
      esac
    else
      cause=$(cause_of $? "$response")
    fi
    printf 'hold-lock: %s has failed: %s\n' "$node" "$cause" >&2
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

[ -z "$certs" ] || [ -r "$certs/ca.crt" ] ||
  fail 1 "LOCKSTEP_CERTS has no ca.crt: give the folder that 'lockstep certs user' wrote"
if [ -n "$auth_file" ]; then
  read_auth_file
  [ -n "$auth_token" ] || fail 1 'LOCKSTEP_AUTH_TOKEN_FILE has no token: give a readable file with only the token'
fi
nodes=
set -f # The brackets of an IPv6 address are no pattern.
for endpoint in $(printf %s "$endpoints" | tr , ' '); do
  nodes=$nodes$(url_of "$endpoint"),
done
set +f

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

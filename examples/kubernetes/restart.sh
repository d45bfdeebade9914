#!/usr/bin/env bash
# Restarts the members one at a time, in the current namespace of kubectl.
#
#   restart.sh [POD...]    default: all members
#
# RELEASE is the start of the pods' names, if that is not lockstep. WAIT_SECONDS limits each wait (default: 1800).
# It evicts the pods, so the disruption budget keeps it from stopping a ready one while another is not ready.
# Pods that are not ready restart first and together, because none becomes ready without a majority.
set -euo pipefail
label=app=${RELEASE:-lockstep},member
limit=${WAIT_SECONDS:-1800}

fail() { # fail MESSAGE
  printf '%s\n' "$1" >&2
  exit 1
}

is_ready() { # is_ready POD [OLD_UID]: a pod with that uid does not count
  local now
  now=$(kubectl get pod "$1" --ignore-not-found -o 'jsonpath={.metadata.uid} {.status.conditions[?(@.type=="Ready")].status}') || exit 1
  [[ $now == *' True' && $now != "${2:-} "* ]]
}

uid() { # uid POD
  kubectl get pod "$1" -o 'jsonpath={.metadata.uid}'
}

evict() { # evict POD: returns 1 if the budget refuses
  local namespace answer
  namespace=$(kubectl get pod "$1" -o 'jsonpath={.metadata.namespace}') || exit 1
  answer=$(kubectl create --raw "/api/v1/namespaces/$namespace/pods/$1/eviction" -f - 2>&1 \
    <<< "{\"apiVersion\":\"policy/v1\",\"kind\":\"Eviction\",\"metadata\":{\"name\":\"$1\"}}") && return
  [[ $answer == *'disruption budget'* ]] || fail "$answer"
  return 1
}

await() { # await CONDITION COMMAND...
  local end=$((SECONDS + limit)) told=
  until "${@:2}"; do
    ((SECONDS < end)) || fail "Gave up after $limit s of waiting until $1. Find the cause with: kubectl logs --prefix -l $label"
    [ -n "$told" ] || echo "Waiting until $1. To list the pods: kubectl get pods -l $label"
    told=yes
    sleep 2
  done
}

await_replacement() { # await_replacement POD OLD_UID
  await "$1 has started" is_ready "$@"
  echo "$1 is ready"
}

[[ $limit =~ ^[1-9][0-9]*$ ]] || fail "WAIT_SECONDS is $limit: give a number of seconds, such as 600"
pods=${*:-$(kubectl get pods -l "$label" -o 'jsonpath={.items[*].metadata.name}')}
[ -n "$pods" ] ||
  fail "No pod in this namespace has the labels $label. Set RELEASE to the start of the pods' names, or choose the namespace with: kubectl config set-context --current --namespace NAME"

ready='' replaced=''
for pod in $pods; do
  old=$(uid "$pod")
  if is_ready "$pod"; then
    ready+=" $pod"
    continue
  fi
  if ! evict "$pod"; then
    if is_ready "$pod"; then
      ready+=" $pod"
      continue
    fi
    # A budget without unhealthyPodEvictionPolicy also protects pods that crash.
    kubectl delete pod "$pod" --wait=false
  fi
  echo "Restarting $pod, which is not ready"
  replaced+=" $pod/$old"
done
for pod in $replaced; do
  await_replacement "${pod%/*}" "${pod#*/}"
done
for pod in $ready; do
  old=$(uid "$pod")
  echo "Restarting $pod"
  await 'the other pods are ready' evict "$pod"
  await_replacement "$pod" "$old"
done

#!/usr/bin/env bash
# Restarts the members one at a time, in the current namespace of kubectl.
#
#   restart.sh [POD...]    default: all members
#
# RELEASE names the Helm release, if that is not lockstep.
# It evicts the pods, so the disruption budget keeps it from stopping one while another is not ready.
set -euo pipefail
label=app=${RELEASE:-lockstep}

field() { # field POD JSONPATH: prints nothing if the pod does not exist
  kubectl get pod "$1" --ignore-not-found -o "jsonpath=$2"
}

evict() { # evict NAMESPACE POD
  local answer told=
  until answer=$(kubectl create --raw "/api/v1/namespaces/$1/pods/$2/eviction" -f - 2>&1 \
    <<< "{\"apiVersion\":\"policy/v1\",\"kind\":\"Eviction\",\"metadata\":{\"name\":\"$2\"}}"); do
    if [[ $answer != *'disruption budget'* ]]; then
      printf '%s\n' "$answer" >&2
      exit 1
    fi
    [ -n "$told" ] || echo "Waiting until the other pods are ready. To list them: kubectl get pods -l $label"
    told=yes
    sleep 2
  done
}

restart() { # restart POD
  local namespace old now
  namespace=$(kubectl get pod "$1" -o 'jsonpath={.metadata.namespace}')
  old=$(field "$1" '{.metadata.uid}')
  echo "Restarting $1"
  evict "$namespace" "$1"
  while :; do
    now=$(field "$1" '{.metadata.uid} {.status.conditions[?(@.type=="Ready")].status}')
    [[ $now != *' True' || $now == "$old "* ]] || break
    sleep 2
  done
  echo "$1 is ready"
}

pods=${*:-$(kubectl get pods -l "$label" -o 'jsonpath={.items[*].metadata.name}')}
if [ -z "$pods" ]; then
  echo "No pod in this namespace has the label $label. Set RELEASE to the name of the Helm release, or choose the namespace with: kubectl config set-context --current --namespace NAME" >&2
  exit 1
fi
for pod in $pods; do
  restart "$pod"
done

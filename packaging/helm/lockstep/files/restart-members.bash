# Evicts the pods of $MEMBERS that are older than their StatefulSets, until all are new and ready. It runs after api.bash.
# The new pods may be broken. So a member that has served goes only while all others are ready, and any other member
# only while all new pods have started.
# shellcheck shell=bash disable=SC2153 # The job sets the variables.
declare -A state old_pod has_served earlier_restarts

# Sets the state to ready, started, starting, crashing or missing. Sets old_pod to the uid of an outdated pod.
inspect() { # inspect POD
  local json since='' container='' running='' restarts=0
  state[$1]=missing old_pod[$1]=''
  call set.json none apis/apps/v1 "statefulsets/${1%-0}"
  [ "$(field set.json generation)" = "$(field set.json observedGeneration)" ] || return 0
  call pod.json 404 api/v1 "pods/$1" && [ -z "$(field pod.json deletionTimestamp)" ] || return 0
  [ "$(field pod.json controller-revision-hash)" = "$(field set.json updateRevision)" ] || old_pod[$1]=$(field pod.json uid)

  json=$(tr -d ' \n"' < pod.json)
  [[ ! $json =~ type:Ready,[^}]*lastTransitionTime:([^,}]*) ]] || since=${BASH_REMATCH[1]}
  # A pod can also have the containers of a mesh.
  [[ ! $json =~ name:lockstep,(state:.*) ]] || container=${BASH_REMATCH[1]}
  [[ ! $container =~ ^state:\{running:\{startedAt:([^}]*) ]] || running=${BASH_REMATCH[1]}
  [[ ! $container =~ restartCount:([0-9]+) ]] || restarts=${BASH_REMATCH[1]}
  # A pod that is up to date at the first look may have restarted long ago.
  [ -n "${has_served[$1]-}${old_pod[$1]}" ] || earlier_restarts[$1]=$restarts
  if [[ $json =~ type:Ready,[^}]*status:True ]]; then
    state[$1]=ready
  elif [[ $running && ${container#*,started:} == true* ]]; then
    state[$1]=started
  elif [ -z "$running" ] && ((restarts >= 2 && restarts > ${earlier_restarts[$1]-0})); then
    state[$1]=crashing
  else
    state[$1]=starting
  fi
  # Only the first look counts, so that a later fault of a member does not expose it.
  if [ -z "${has_served[$1]-}" ]; then
    has_served[$1]=no
    if [[ ${state[$1]} == ready || ($running && $since > $running) ]]; then has_served[$1]=yes; fi
  fi
  [ "${state[$1]}" != ready ] || has_served[$1]=yes
}

evict() { # evict POD: the next round repeats a refused eviction
  local body='{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"'$1'"},"deleteOptions":{"preconditions":{"uid":"'${old_pod[$1]}'"}}}'
  if call eviction.json '404|409|429' api/v1 "pods/$1/eviction" -d "$body"; then echo "Restarting $1"; fi
}

reported=
while :; do
  unready='' starting='' outdated='' next=''
  for member in $MEMBERS; do
    pod=$NAME-$member-0
    inspect "$pod"
    [ "${state[$pod]}" = ready ] || unready+=" $pod"
    if [ -n "${old_pod[$pod]}" ]; then
      outdated+=" $pod"
    elif [ "${state[$pod]}" = crashing ]; then
      echo "$pod crashes, so no further member restarts. Find the cause with 'kubectl logs $pod', and correct the values or roll back" >&2
      exit 3
    elif [[ ${state[$pod]} != ready && ${state[$pod]} != started ]]; then
      starting=yes
    fi
  done
  [ -n "$unready$outdated" ] || break
  for pod in $outdated; do
    # Members that have not served may need the change, and each other, to become ready.
    if [[ ! $unready || $unready == " $pod" || (${has_served[$pod]} == no && ! $starting) ]]; then next=$pod; fi
  done
  if [ -n "$next" ]; then
    evict "$next"
  elif [ "$unready" != "$reported" ]; then
    echo "Waiting for$unready"
    reported=$unready
  fi
  sleep 2
done
echo "All members are up to date and ready"

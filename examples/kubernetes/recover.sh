#!/usr/bin/env bash
# Replaces the cluster by a new one, in the current namespace of kubectl.
#
#   recover.sh restore [OPTION...]        from the volume of the scheduled backups
#   recover.sh restore-file [OPTION...]   from /var/lib/lockstep/restore.backup on the volume of n1
#   recover.sh recover-ID [OPTION...]     from the data of the remaining member ID
#
# The options go to `lockstep restore` or `lockstep recover`, and must not contain blanks.
# RELEASE names the Helm release, if that is not lockstep.
set -euo pipefail
release=${RELEASE:-lockstep}
label=app=$release
job=$release-recovery

fail() { # fail MESSAGE
  printf '%s\n' "$1" >&2
  exit 1
}

# A member is ready only while its cluster has a leader.
require_lost_majority() {
  local ready
  ready=$(kubectl get pods -l "$label" -o 'jsonpath={.items[*].status.conditions[?(@.type=="Ready")].status}')
  [[ $ready != *True* ]] || fail "A member is ready, so the cluster has a majority. Replace the lost volumes instead"
}

confirm() { # confirm MEMBER
  local answer=
  echo "This stops all members of $release, creates a new cluster on $1, and deletes the volumes of the other members."
  read -r -p 'Type yes to go on: ' answer || true
  [[ $answer =~ ^[Yy][Ee][Ss][[:space:]]*$ ]] || fail "Nothing has changed, because the answer was not yes"
}

stop_members() {
  kubectl scale statefulset -l "$label" --replicas=0
  echo "Waiting until the pods are gone. To list them: kubectl get pods -l $label"
  kubectl wait pod -l "$label" --for=delete --timeout=-1s
}

run_job() { # run_job CRONJOB OPTIONS
  local result=
  kubectl delete job "$job" --ignore-not-found --cascade=foreground
  kubectl create job "$job" --from="cronjob/$1" --dry-run=client -o yaml |
    kubectl set env --local -f - -o yaml "OPTIONS=$2" | kubectl create -f -
  echo "Waiting for the job. If its pod does not start: kubectl describe pod -l job-name=$job"
  until [[ $result == *Complete* || $result == *Failed* ]]; do
    sleep 1
    result=$(kubectl get job "$job" -o 'jsonpath={.status.conditions[?(@.status=="True")].type}')
  done
  kubectl logs "job/$job" || true
  kubectl delete job "$job" --cascade=foreground # its pod would keep the volume in use
  [[ $result == *Complete* ]] ||
    fail "The job has failed, and no volume was deleted. Try again, or start the old members: kubectl scale statefulset -l $label --replicas=1"
}

[[ ${1:-} =~ ^(restore|restore-file|recover-n[0-9]+)$ ]] || fail "Usage: recover.sh restore|restore-file|recover-ID [OPTION...]"
member=$(kubectl get cronjob "$release-$1" --ignore-not-found -o 'jsonpath={.metadata.labels.member}')
[ -n "$member" ] || fail "This namespace has no CronJob $release-$1. Check RELEASE, and the list of: kubectl get cronjobs"
kubectl get pvc "data-$release-$member-0" > /dev/null # the job would wait forever for a missing claim
[[ $1 != recover-* ]] || require_lost_majority
confirm "$member"
stop_members
run_job "$release-$1" "${*:2}"
kubectl delete pvc -l "$label,member,member!=$member"
kubectl scale statefulset -l "$label" --replicas=1
kubectl wait statefulset -l "$label" '--for=jsonpath={.status.readyReplicas}=1' --timeout=30m

#!/usr/bin/env bash
# A script for version 0.7.0.
set -euo pipefail

status=0
lockstep once "$1mail" --period monday --owner script -- sh -c 'exit 3' || status=$?
[ "$status" = 3 ]
[[ $(lockstep jobs show "$1mail") == *'failure: exit status 3'* ]]

lockstep lock "$1lock" --every 24h --owner earlier -- true
token=$(lockstep lock "$1lock" --job --owner later -- printenv LOCKSTEP_LOCK_TOKEN)
ended=$(lockstep locks history "$1lock" --since 1h --until "$token")
[[ $ended == *earlier*success* && $ended != *later* ]]

lockstep jobs forget "$1mail" > /dev/null
jobs=$(lockstep jobs --prefix "$1" -o json)
[[ $jobs == *"$1lock"*86400000*later* && $jobs != *"$1mail"* ]]
echo 'done'

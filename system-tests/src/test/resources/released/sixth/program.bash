#!/usr/bin/env bash
# A script for version 0.6.0.
set -euo pipefail

status=0
lockstep lock "$1lock" --max-hold 1h -- \
  lockstep lock "$1lock" --wait 1h --fail-on-deadlock -- true || status=$?
[ "$status" = 75 ]
[[ $(lockstep locks history "$1" --prefix --since 1h) == *"$1lock"* ]]

lockstep tree create "/$1mode" fast --parents > /dev/null
lockstep tree set "/$1mode" slow --if-version 0 > /dev/null
[[ $(lockstep tree show "/$1mode") == *slow* ]]
echo 'done'

#!/usr/bin/env bash
# A script for version 0.9.0.
set -euo pipefail

[ "$(lockstep once "$1mail" --period may -- echo ran)" = ran ]
[ -z "$(lockstep once "$1mail" --period may --owner second-host -- echo ran)" ]
[[ $(lockstep jobs show "$1mail") == *second-host* ]]

status=0
lockstep lock "$1broken" --job -- sh -c 'exit 3' 2> /dev/null || status=$?
[ "$status" = 3 ]
problems=$(lockstep jobs --prefix "$1" --problems)
[[ $problems == *"$1broken"*failing* && $problems != *"$1mail"* ]]
echo 'done'

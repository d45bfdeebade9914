#!/usr/bin/env bash
# A script for version 0.8.0.
set -euo pipefail

yearly=(--cron '0 3 1 1 *' --zone Europe/Berlin --grace 1h)
due=2020-01-01T03:00:00+01:00
[ "$(lockstep once "$1report" "${yearly[@]}" --due "$due" -- echo ran)" = ran ]
[ -z "$(lockstep once "$1report" "${yearly[@]}" --due "$due" -- echo ran)" ]
lockstep jobs reopen "$1report" --due "$due" > /dev/null
[ "$(lockstep once "$1report" "${yearly[@]}" --due "$due" -- echo ran)" = ran ]

lockstep jobs pause "$1report" --for 1h > /dev/null
[[ $(lockstep jobs --prefix "$1") == *"$1report"*paused* ]]
lockstep jobs resume "$1report" > /dev/null
[[ $(lockstep jobs --prefix "$1") != *paused* ]]
echo 'done'

#!/usr/bin/env bash
# A script for version 0.5.0.
set -euo pipefail
key=$1a

lockstep lock "$1lock" -- lockstep kv put "$key" first > /dev/null
revision=$(lockstep kv put "$key" second -o json | sed 's/.*"revision": *\([0-9]*\).*/\1/')
lockstep kv undo "$revision" --yes > /dev/null
[ "$(lockstep kv get "$key")" = first ]

[[ $(lockstep tree list /) == *zookeeper* ]]

status=0
lockstep shards drain "$1missing" w1 > /dev/null 2>&1 || status=$?
[ "$status" = 1 ]
echo 'done'

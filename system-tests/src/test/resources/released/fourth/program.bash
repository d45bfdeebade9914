#!/usr/bin/env bash
# A script for version 0.4.0.
set -euo pipefail
key=$1a

lockstep quota set --prefix "$1" --keys 10 --keep-others > /dev/null
lockstep lock "$1lock" -- lockstep kv put "$key" first > /dev/null
revision=$(lockstep kv put "$key" second -o json | sed 's/.*"revision": *\([0-9]*\).*/\1/')
lockstep kv undo "$revision" --yes > /dev/null

status=0
lockstep kv undo "$revision" --yes > /dev/null 2>&1 || status=$?
[ "$status" = 1 ]

printf 'endpoints="%s" # the test node\n' "$LOCKSTEP_ENDPOINTS" > settings
[ "$(LOCKSTEP_ENDPOINTS='' lockstep kv get "$key" --client-config settings)" = first ]
echo 'done'

#!/usr/bin/env bash
# A script for version 0.3.0.
set -euo pipefail
key=$1a

lockstep kv put "$key" first > /dev/null
revision=$(lockstep kv get "$key" -o json | sed 's/.*"mod_revision": *\([0-9]*\).*/\1/')
lockstep lock "$1lock" -- lockstep kv put "$key" second > /dev/null
[ "$(lockstep kv get "$key" --revision "$(printf %04d "$revision")")" = first ]
lockstep kv revert "$1" --to "$revision" --yes > /dev/null

status=0
lockstep lock "$1lock" -- lockstep lock "$1lock" -- true 2> /dev/null || status=$?
[ "$status" = 75 ]

printf '%s\n' "$LOCKSTEP_ENDPOINTS" | sed 's/^/endpoints=/' > settings
[ "$(LOCKSTEP_ENDPOINTS='' lockstep kv get "$key" --client-config settings)" = first ]
echo 'done'

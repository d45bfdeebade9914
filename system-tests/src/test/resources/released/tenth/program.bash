#!/usr/bin/env bash
# A script for version 0.10.0.
set -euo pipefail

lockstep id set "$1orders" --next 1000 --max 1000 > /dev/null
[ "$(lockstep id next "$1orders")" = 1000 ]
if lockstep id next "$1orders" 2> /dev/null; then
  exit 1
fi

echo 41 | lockstep kv put "$1count" - > /dev/null
[ "$(lockstep kv add "$1count" 1 --ttl 1h)" = 42 ]
echo 'done'

#!/bin/sh
# A holder of FiveClientsIT. It runs under `lockstep lock`.
trap 'sleep 1; echo "end shell $LOCKSTEP_LOCK_TOKEN"; exit' TERM
echo "begin shell $LOCKSTEP_LOCK_TOKEN"
sleep 3600 &
wait

#!/usr/bin/env bash
# replicas_session.sh GLASSLOG: what the commands report about the replicas of a real cluster.
set -euo pipefail
source "$(dirname "$0")/session_lib.sh"
begin "$1"
port=$((20000 + RANDOM % 10000))
address=127.0.0.1:$port

"$program" up --nodes 3 --port "$port" --data "$place/cluster" >"$place/log" 2>&1 &
broker=$!
until grep -qs 'is running' "$place/log"; do
    kill -0 "$broker" 2>/dev/null || die "the cluster did not start"
    read -rt 0.1 <> <(:) || true
done
expect 0 glasslog topic create orders --partitions 2 -b "$address"
expect 0 glasslog reassign orders-0 --to 1,2 --wait -b "$address"

expect 0 glasslog topic describe orders -b "$address"
says 'replication factor 2 or 3'

# A producer reports why it waits.
expect 0 glasslog up --kill 2 --data "$place/cluster"
until glasslog topic describe --under-min-isr -b "$address" | grep orders-0 >/dev/null; do
    read -rt 0.1 <> <(:) || true
done
expect 1 glasslog produce orders --partition 0 --delivery-timeout 5000 -b "$address" <<<record
says 'orders-0 has replicas 1,2, in sync: 1'
says 'min.insync.replicas'

#!/usr/bin/env bash
# session.sh GLASSLOG: what the commands report about a queue and a tiered topic, also after mistakes.
set -euo pipefail

root=$(cd "$(dirname "$0")/../../../.." && pwd)
source "$root/tests/core/cli/session_lib.sh"
begin "$1"

client() { glasslog "$@" -b "$address" --request-timeout 30000; }

start 1 --set remote.log.storage.system.enable=true --set remote.log.manager.task.interval.ms=100 \
    --set log.retention.check.interval.ms=100 --set offsets.topic.num.partitions=1 \
    --set share.coordinator.state.topic.num.partitions=1
soon "data-store" grep "the store of tiered storage is" "$place/log"

expect 0 client topic create jobs
echo poison | expect 0 client produce jobs
expect 0 client group reset workers --share --topic jobs --to-earliest --execute
says "creates it as a share group"
expect 0 client consume jobs --share workers --acknowledge release --json -n 2
says '"offset":0,"delivery_count":2,'
expect 1 client consume jobs --group workers
says "--share for a share group"
expect 0 client group reset readers --topic jobs --to-earliest --execute
says "creates it as a consumer group"
expect 1 client consume jobs --share readers
says "a group of another kind has this name"

expect 0 client topic create events --config remote.storage.enable=true
seq 3 | expect 0 client produce events
soon "-             0-2" client topic describe events
expect 0 client config set --topic events local.retention.ms=1
soon "0-2           -" client topic describe events
soon '"last_copied": 2' client topic describe events --json
stop

start 1
soon "topic events is tiered, but this broker has no store" cat "$place/log"
reads_nothing() { ! client consume events --from-beginning -n 1 --timeout 1000; }
soon "KAFKA_STORAGE_ERROR: events-0" reads_nothing
stop

#!/usr/bin/env bash
# group_session.sh GLASSLOG [HOST:PORT]: runs consume --group, group, config and perf against a new
# broker, or against an empty cluster with a node 1 at this address, such as Apache Kafka.
set -euo pipefail

root=$(cd "$(dirname "$0")/../../.." && pwd)
source "$root/tests/core/cli/session_lib.sh"
begin "$1"
member=
trap '[ -z "$member" ] || kill -KILL "$member"; clean' EXIT

client() { glasslog "$@" -b "$address" --request-timeout 30000; }

# soon TEXT COMMAND…: waits until the output of the command has the text.
soon() {
    local text=$1 limit=$((SECONDS + 30))
    shift
    until expect 0 "$@" && grep -qF -- "$text" "$place/said"; do
        [ "$SECONDS" -lt "$limit" ] || says "$text"
        read -rt 0.1 <> <(:) || true
    done
}

# resumes PROTOCOL: the group has the name of its protocol.
resumes() {
    local consume=(client consume orders --group "$1" --group-protocol "$1" --from-beginning)
    "${consume[@]}" -n 30 >"$place/out"
    "${consume[@]}" -n 10 --no-commit >/dev/null
    ! "${consume[@]}" -n 10 >/dev/full 2>/dev/null || die "a failed write was not reported"
    expect 0 client group describe "$1" --json
    says '"lag": 70'
    says "\"protocol\": \"$1\""
    "${consume[@]}" -e >>"$place/out"
    same <(seq 100) "$place/out"
}

protects_members() {
    "$program" consume 'ord.*' --regex --group "$1" --group-protocol "$1" --print-rebalances \
        -b "$address" 2>"$place/member" &
    member=$!
    soon 'assigned orders:0,1' cat "$place/member"
    soon orders:0,1 client group describe "$1"
    expect 1 client group reset "$1" --to-earliest --execute
    says 'stop its members first'
    expect 1 client group delete "$1"
    says NON_EMPTY_GROUP
    expect 1 client group delete "$1" --topic orders
    says GROUP_SUBSCRIBED_TO_TOPIC
    kill -TERM "$member"
    expect 130 wait "$member"
    member=
    expect 0 client group describe "$1"
    says Empty
}

resets() {
    expect 0 client group reset classic --to-earliest
    says 'nothing was changed'
    expect 0 client group reset classic --partition 0 --shift-by -5 --execute
    client consume orders --group classic -e >"$place/out"
    same <(seq 96 100) "$place/out"
    expect 2 client group reset new --to-latest
    says 'add --topic'
    expect 0 client group reset new --topic orders --to-offset 500 --execute --json
    says '"new": 100'
    expect 0 client group reset new --partition 0 --to-time 0 --json
    says '"new": 0'
}

deletes() {
    expect 0 client group list --json
    says '"group": "consumer"'
    expect 0 client group delete consumer --topic orders
    expect 0 client group describe consumer --json
    says '"partitions": []'
    expect 0 client group delete consumer
    expect 1 client group describe consumer
    says 'glasslog group list'
    expect 0 client group delete consumer --if-exists
}

# changes KEY VALUE SUBJECT…
changes() {
    local key=$1 value=$2
    shift 2
    expect 0 client config set "$@" "$key=$value"
    soon "\"value\": \"$value\"" client config describe "$@" --json
    expect 0 client config unset "$@" "$key"
}

settings() {
    changes retention.ms 7654321 --topic orders
    changes log.retention.ms 87654321 --broker 1
    changes log.retention.ms 98765432 --all-brokers
    changes consumer.session.timeout.ms 54321 --group classic
    changes consumer_byte_rate 123456789 --all-clients
    changes producer_byte_rate 1048576 --client importer
    soon '[]' client config describe --client importer --json
    expect 1 client config set --topic orders retention.ms=soon
    says INVALID_CONFIG
    expect 1 client config describe --broker 77
    says 'node 77 is not a running broker'
}

measures() {
    expect 0 client topic create load --partitions 3
    expect 0 client perf produce load -n 2000 --record-bytes 100
    says '2000 records'
    expect 0 client perf produce load -n 100 --record-bytes 10 --rate 1000 --json
    says '"p99"'
    expect 0 client perf consume load --json
    says '"bytes": 201000'
}

address=${2:-}
[ -n "$address" ] || start 2 --set group.initial.rebalance.delay.ms=0 --set offsets.topic.num.partitions=2 \
    --set group.consumer.min.heartbeat.interval.ms=100 --set group.consumer.heartbeat.interval.ms=100
expect 0 client topic create orders --partitions 2
seq 100 | client produce orders --partition 0 -q
for protocol in classic consumer; do
    resumes "$protocol"
    protects_members "$protocol"
done
resets
deletes
settings
measures
[ -z "$broker" ] || stop

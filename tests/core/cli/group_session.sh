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
    : >"$place/member"
    "$program" consume 'ord.*' --regex --group "$1" --group-protocol "$1" --print-rebalances \
        --client-id till -b "$address" 2>"$place/member" &
    member=$!
    soon 'assigned orders:0,1' cat "$place/member"
    soon orders:0,1 client group describe "$1"
    says ' till '
    grep -qE 'node [0-9]+ \(.+:[0-9]+\)' "$place/said" || die "no coordinator: $(cat "$place/said")"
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
    expect 1 client group reset new --to-latest
    says GROUP_ID_NOT_FOUND
    expect 0 client group reset new --topic orders --to-offset 500 --execute --json
    says '"new": 100'
    says 'group new does not exist'
    expect 0 client group reset new --partition 0 --to-time 0 --json
    says '"new": 0'
}

deletes() {
    expect 0 client group list --json
    says '"group": "consumer"'
    expect 0 client group delete consumer --topic orders
    expect 0 client group describe consumer --json
    says '"partitions": []'
    expect 2 client group reset consumer --to-latest
    says 'add --topic'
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

mistakes() {
    expect 1 client config unset --topic orders retention.mss
    says 'retention.mss was not set'
    expect 2 client config set --client importer producer_rate=1
    says 'one of producer_byte_rate, consumer_byte_rate'
    expect 0 client config set --all-clients consumer_byte_rate=987654321
    soon 'all-clients  987654321' client config describe --client importer --all
    says request_percentage
    expect 1 client config unset --client importer consumer_byte_rate
    expect 0 client topic create table --config cleanup.policy=compact
    expect 0 client config set --topic table cleanup.policy=compact,delete preallocate=true
    says 'has no effect in Glasslog'
    expect 1 glasslog topic list -b 127.0.0.1:1,127.0.0.1:2 --request-timeout 200
    says 'restart the brokers that are down'
}

# The broker dies under a consumer and a producer, and returns.
outage() {
    : >"$place/member"
    "$program" consume orders --from-beginning -b "$address" >"$place/member" 2>&1 &
    member=$!
    soon 100 cat "$place/member"
    local input producer
    exec {input}> >(client produce orders --partition 1 --delivery-timeout 2500 2>"$place/producer")
    producer=$!
    echo first >&"$input"
    soon first cat "$place/member"
    kill -KILL "$broker"
    expect 137 wait "$broker"
    echo second >&"$input"
    exec {input}>&-
    soon "orders-0 is on node 1 ($address), which does not respond" cat "$place/member"
    expect 1 wait "$producer"
    soon 'restart that node;' cat "$place/producer"
    says "orders-1 is on node 1 ($address), which does not respond; records"
    listen=$address start 2 --set group.initial.rebalance.delay.ms=1500
    soon 'reading continues' cat "$place/member"
    kill -TERM "$member"
    expect 130 wait "$member"
    member=
}

explains_waits() {
    expect 0 client consume orders --group late --instance-id till --from-beginning -n 1
    says group.initial.rebalance.delay.ms
    says 'static member till keeps its partitions'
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
mistakes
measures
if [ -n "$broker" ]; then
    outage
    explains_waits
    stop
fi

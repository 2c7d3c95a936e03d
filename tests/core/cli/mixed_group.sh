#!/usr/bin/env bash
# mixed_group.sh GLASSLOG HOST:PORT [KAFKA-CONSOLE-CONSUMER]: `glasslog consume` shares a classic
# group with kcat, and with the Java client, with each assignor. First ours leads, then the other.
set -euo pipefail

source "$(dirname "$0")/session_lib.sh"
begin "$1"
address=$2
java_consumer=${3:-}
command -v kcat >/dev/null || { echo "kcat is not installed"; exit 77; }
trap 'jobs -p | xargs -r kill; clean' EXIT

client() { glasslog "$@" -b "$address" --request-timeout 30000; }

wait_for() {
    local limit=$((SECONDS + 120))
    until "$@"; do
        [ "$SECONDS" -lt "$limit" ] || die "$name: not true: $*: $(client group describe "$name")"
        read -rt 0.5 <> <(:) || true
    done
}

# has_members COUNT: they have equal shares of the four partitions.
has_members() {
    [ "$(client group describe "$name" 2>&1 | grep -cE "$name:([0-3],?){$((4 / $1))}\$")" -eq "$1" ]
}

has_no_lag() { [ "$(client group describe "$name" --json | grep -c '"lag": 0')" -eq 4 ]; }

start_ours() {
    "$program" consume "$name" --group "$name" --assignor "$1" --from-beginning -b "$address" \
        --request-timeout 30000 >>"$place/$name" &
    ours=$!
}

# exchange DIGIT: one record for each partition.
exchange() {
    wait_for has_members 2
    for partition in 0 1 2 3; do client produce "$name" -q --partition $partition <<<"$1$partition"; done
    wait_for has_no_lag
}

# mix ASSIGNOR COMMAND…: the command reads the topic $name in the group $name.
mix() {
    expect 0 client topic create "$name" --partitions 4
    start_ours "$1"
    wait_for has_members 1
    "${@:2}" >>"$place/$name" 2>"$place/log" &
    local other=$!
    exchange 1
    kill "$ours"
    expect 130 wait "$ours"
    wait_for has_members 1
    start_ours "$1"
    exchange 2
    kill "$ours" "$other"
    wait
    same <(printf '%s\n' {1,2}{0..3}) <(grep -x '[0-9][0-9]' "$place/$name" | sort)
    echo "$name: each record once"
}

for assignor in range roundrobin cooperative-sticky; do
    name=kcat-$assignor-$$
    mix $assignor kcat -u -b "$address" -X auto.offset.reset=earliest \
        -X partition.assignment.strategy=$assignor -G "$name" "$name"
done
[ -n "$java_consumer" ] || exit 0
for pair in sticky:Sticky cooperative-sticky:CooperativeSticky range:Range roundrobin:RoundRobin; do
    name=java-${pair%:*}-$$
    mix "${pair%:*}" "$java_consumer" --bootstrap-server "$address" --topic "$name" --group "$name" \
        --from-beginning --command-property \
        "partition.assignment.strategy=org.apache.kafka.clients.consumer.${pair#*:}Assignor"
done

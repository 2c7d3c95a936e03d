#!/usr/bin/env bash
# ./run demo, between its builds: the simulator finds a mistake. Then a leader crashes, in the simulator
# and in a cluster of three processes with a Kafka client. What went in is compared with what comes out.
# Fails if anything differs. Stops its processes and removes the cluster in the end.
#
#   demo.sh search   the search for a mistake
#   demo.sh cluster  the crash, simulated and real
#   demo.sh window   opens the window
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."

readonly bin=${GLASSLOG_BIN_DIR:-build/demo/bin}
readonly ours=$bin/glasslog
readonly out=build/demo-output
readonly scenario=scenarios/lessons/leader-crash.scenario
readonly records=6000 batch=50
if [ -t 1 ]; then readonly bold=$'\e[1m' green=$'\e[32m' plain=$'\e[0m'; else readonly bold='' green='' plain=''; fi
cluster_pid=''
client_pid=''

say() { printf '\n%s== %s%s\n' "$bold" "$*" "$plain"; }

note() { printf '   %s\n' "$*"; }

good() { printf '%s   %s%s\n' "$green" "$*" "$plain"; }

die() { printf 'demo: %s\n' "$*" >&2; exit 1; }

pause() { read -rt "$1" <> <(:) || true; }

# json_value KEY JSON: the first value of this key, which is a number, a list of numbers or a plain string.
json_value() {
    local pattern="\"$1\":(\"([^\"]*)\"|\\[([0-9,]*)]|(-?[0-9]+))"
    [[ $2 =~ $pattern ]] && echo "${BASH_REMATCH[2]}${BASH_REMATCH[3]}${BASH_REMATCH[4]}"
}

# wait_for SECONDS WHAT COMMAND…: until the command succeeds.
wait_for() {
    local limit=$((SECONDS + $1)) what=$2
    shift 2
    until "$@"; do
        [ "$SECONDS" -lt "$limit" ] || die "$what; see $out/up.log and $out/cluster/node-*/log"
        pause 0.1
    done
}

search() {
    say "1/4 the simulator tests the broker's replication, and finds a mistake that we plant in it: 5 s"
    local report failure mistake=hw-truncation-loss
    note "Brokers crash, lose power and miss messages at random, while clients write."
    report=$("$ours" sim direct partitions --seeds 1..100) || die "the search failed: $report"
    good "${report%%$'\n'*}"
    note "Now a restarted replica cuts its log at its high watermark, as in Kafka 0.10."
    report=$("$ours" sim direct partitions --seeds 1..100 --mistake $mistake --json) && die "the mistake was not found"
    failure=$(grep -m 1 '"code":1,' <<<"$report") || die "the search failed: $report"
    note "seed $(json_value seed "$failure"): $(json_value verdict "$failure")"
    note "glasslog sim direct partitions --seed N --mistake $mistake --shrink prints the few steps that it needs."
}

simulate() {
    say "2/4 the leader crashes, in the simulator (the code of the real broker): 2 s"
    "$ours" sim run "$scenario"
}

# --- a cluster of three processes

stop_cluster() {
    [ -n "$cluster_pid" ] || return 0
    kill -TERM "$cluster_pid" 2>/dev/null || true
    wait "$cluster_pid" 2>/dev/null || true
    cluster_pid=''
}

clean_up() {
    local code=$?
    [ -z "$client_pid" ] || kill "$client_pid" 2>/dev/null || true
    stop_cluster
    [ "$code" -ne 0 ] || rm -rf "$out/cluster"  # after an error its logs are needed
}

is_free() { ! (: <>"/dev/tcp/127.0.0.1/$1") 2>/dev/null; }

# The first of three ports for clients; the controllers use the ports 1000 above.
find_ports() {
    local offset
    for port in $(seq 9092 100 12092); do
        for offset in 0 1 2 1000 1001 1002; do
            is_free $((port + offset)) || continue 2
        done
        return
    done
    die "no free ports between 9092 and 13094"
}

is_running() {
    kill -0 "$cluster_pid" 2>/dev/null || die "the cluster stopped: $(tail -n 3 "$out/up.log")"
    grep -qs '"event":"ready"' "$out/up.log"  # The file may not exist yet.
}

start_cluster() {
    find_ports
    bootstrap=127.0.0.1:$port,127.0.0.1:$((port + 1)),127.0.0.1:$((port + 2))
    "$ours" up --nodes 3 --data "$out/cluster" --port "$port" --json >"$out/up.log" 2>&1 &
    cluster_pid=$!
    wait_for 90 "the cluster did not start" is_running
}

# partition_value KEY: one fact about the only partition.
partition_value() {
    json_value "$1" "$("$ours" topic describe orders --json --bootstrap-server "$bootstrap" 2>/dev/null | tr -d ' \n')"
}

leader() { partition_value leader; }

# "partition 0  leader 3  epoch 0  replicas 3,2,1  isr 3,2,1"
partition() {
    echo "partition 0  leader $(leader)  epoch $(partition_value leader_epoch)" \
        " replicas $(partition_value replicas)  isr $(partition_value isr)"
}

has_other_leader() { [[ "$(leader)" =~ ^[1-9]$ && "$(leader)" != "$killed" ]]; }

are_all_in_sync() { [[ "$(partition_value isr)" == ?,?,? ]]; }

# Writes the records in batches, so that the leader dies between them.
feed() {
    local from
    for from in $(seq 1 "$batch" "$records"); do
        seq "$from" $((from + batch - 1)) | sed 's/.*/key-&:a record of the demo, number &/'
        pause 0.03
    done | tee "$out/in.txt"
}

produce() {
    if command -v kcat >/dev/null; then
        kcat -b "$bootstrap" -P -t orders -p 0 -K : -X enable.idempotence=true -X acks=all
    else
        "$ours" produce orders --bootstrap-server "$bootstrap" --key-separator :
    fi
}

consume() {
    if command -v kcat >/dev/null; then
        kcat -b "$bootstrap" -C -t orders -p 0 -o beginning -e -q -K :
    else
        "$ours" consume orders --bootstrap-server "$bootstrap" --partition 0 --from-beginning \
            --max-messages "$records" --key-separator :
    fi
}

has_written() { [ "$(wc -l <"$out/in.txt")" -gt $((records / 4)) ]; }

same() { cmp "$1" "$2" || die "$3"; }

on_real_processes() {
    local client=kcat node
    command -v kcat >/dev/null || client="glasslog produce"
    say "3/4 the same with three real processes, while $client writes: 15 s"
    start_cluster
    "$ours" topic create orders --partitions 1 --replication-factor 3 --config min.insync.replicas=2 \
        --bootstrap-server "$bootstrap"
    note "$(partition)"
    : >"$out/in.txt"
    feed | produce 2>"$out/client.log" &  # kcat reports the broken connection
    client_pid=$!
    wait_for 60 "the client wrote nothing" has_written
    killed=$(leader)
    "$ours" up --kill "$killed" --data "$out/cluster"
    wait_for 60 "no follower took over" has_other_leader
    note "$(partition)"
    wait "$client_pid" || die "the client could not write all records; see $out/client.log"
    client_pid=''
    consume >"$out/out.txt"
    same "$out/in.txt" "$out/out.txt" "what came out differs from what went in"
    good "$(wc -l <"$out/out.txt") records in, the same records out: none lost, none twice, all in order"
    "$ours" up --restart "$killed" --data "$out/cluster"
    wait_for 60 "the old leader did not catch up" are_all_in_sync
    note "$(partition)"
    stop_cluster
    for node in 2 3; do
        same "$out"/cluster/node-{1,"$node"}/data/orders-0/00000000000000000000.log "the replicas differ"
    done
    good "the three replicas are equal, byte by byte"
}

# --- the window

show() {
    say "4/4 the window: the course, and a workshop to build clusters in"
    if [ ! -x "$bin/glasslog-gui" ]; then
        note "built without Qt; build the release preset to get the window"
    elif [ -n "${DISPLAY:-}${WAYLAND_DISPLAY:-}" ] && [ -t 1 ]; then
        "$bin/glasslog-gui" &
        note "opened the window; click the farm to send a tomato, or choose Workshop"
    else
        "$bin/glasslog-gui" --size 1366x768 --press wait=6s --screenshot "$out/start.png"
        "$bin/glasslog-gui" "$scenario" --stop 3 --size 1366x768 --screenshot "$out/leader-crash.png"
        note "no display: look at $out/start.png and $out/leader-crash.png"
    fi
    say "what to try next"
    note "export PATH=\"$(readlink -f "$bin"):\$PATH\""
    try "glasslog-gui --lesson leader-crash" "the crash of step 2, as a lesson"
    try "glasslog-gui --workshop" "build a cluster, and switch its brokers off"
    try "glasslog broker --data kafka-data" "one broker for Kafka clients"
    try "glasslog up --nodes 3" "a cluster of three"
    try "./run build" "faster programs, after a much longer build"
    note "README.md continues with these, and with the replay of a failure."
}

try() { printf '   %-40s # %s\n' "$1" "$2"; }

case "${1:-}" in
    search) search ;;
    cluster)
        rm -rf "$out"
        mkdir -p "$out"
        trap clean_up EXIT
        simulate
        on_real_processes
        ;;
    window) show ;;
    *) die "usage: tests/demo.sh search|cluster|window" ;;
esac

#!/usr/bin/env bash
# streams.sh [COUNT=40000]: Kafka Streams with exactly_once_v2. One of two workers is killed after
# a quarter. Every committed output must be the next total of its key. See common.sh.
. "$(dirname "$0")/common.sh"
count=${1:-40000}
id=$(date +%s)
fetch kafka
compile kafka StreamsEos

run() {
    exec java -Xmx"${HEAP:-256m}" "${small_jvm[@]}" "$log_level" \
        -cp "$work/kafka/classes:$work/kafka/lib/*" \
        StreamsEos "$1" "$BOOTSTRAP" "$id" "$count" "${2:-}"
}
worker() { run worker "$work/state-$id-$1" >> "$work/streams-$1.log" 2>&1; }

(run load) || exit 2
worker 1 & first=$!
worker 2 & second=$!
trap '{ kill $first $second; wait $first $second; } 2>/dev/null' EXIT
out="$work/check-$id"
run check > "$out" & checker=$!
until_ok 120 grep -q quarter "$out" && kill -9 $first && { wait $first; } 2>/dev/null
echo "a quarter done: worker 1 killed and started again"
worker 1 & first=$!
wait $checker
status=$?
tail -1 "$out"
exit $status

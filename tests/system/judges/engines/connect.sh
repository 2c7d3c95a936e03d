#!/usr/bin/env bash
# connect.sh [COUNT=20000]: Kafka Connect with a file source and a file sink, whose worker is killed
# halfway. No line may be lost or be twice in the topic. The sink may write a line twice, because it
# is at-least-once. See common.sh.
. "$(dirname "$0")/common.sh"
count=${1:-20000}
port=${PORT:-8083}
id=$(date +%s)
dir="$work/connect-$id"
fetch kafka
mkdir -p "$dir"
cat > "$dir/worker.properties" <<END
bootstrap.servers=$BOOTSTRAP
group.id=connect-$id
listeners=http://127.0.0.1:$port
rest.advertised.host.name=127.0.0.1
key.converter=org.apache.kafka.connect.storage.StringConverter
value.converter=org.apache.kafka.connect.storage.StringConverter
config.storage.topic=connect-configs-$id
offset.storage.topic=connect-offsets-$id
status.storage.topic=connect-status-$id
config.storage.replication.factor=${RF:--1}
offset.storage.replication.factor=${RF:--1}
status.storage.replication.factor=${RF:--1}
offset.flush.interval.ms=1000
exactly.once.source.support=enabled
session.timeout.ms=10000
scheduled.rebalance.max.delay.ms=1000
plugin.discovery=hybrid_warn
connector.client.config.override.policy=All
END
while read -r setting; do
    [ -z "$setting" ] || printf '%s\n' {,producer.,consumer.,admin.}"$setting"
done <<< "$CLIENT" >> "$dir/worker.properties"

worker() {
    exec java -Xmx"${HEAP:-256m}" "${small_jvm[@]}" "$log_level" -cp "$work/kafka/lib/*" \
        org.apache.kafka.connect.cli.ConnectDistributed "$dir/worker.properties" >> "$dir/log" 2>&1
}
rest() { curl -sf -X "$1" -H 'Content-Type: application/json' "127.0.0.1:$port/$2" ${3:+-d "$3"}; }
is_running() { [ "$(rest GET "connectors/$1/status" | grep -o RUNNING | wc -l)" -ge 2 ]; }
has_lines() { [ -f "$dir/out.txt" ] && [ "$(wc -l <"$dir/out.txt")" -ge "$1" ]; }

worker & pid=$!
trap 'kill $pid 2>/dev/null; wait' EXIT
until_ok 60 rest GET connectors || exit 2
class=org.apache.kafka.connect.file.FileStream
seq 1 $((count / 2)) > "$dir/in.txt"
rest PUT connectors/source/config @- > /dev/null <<END || exit 2
{"connector.class": "${class}SourceConnector", "tasks.max": "1", "file": "$dir/in.txt",
 "topic": "lines-$id", "batch.size": "200", "exactly.once.support": "required"}
END
rest PUT connectors/sink/config @- > /dev/null <<END || exit 2
{"connector.class": "${class}SinkConnector", "tasks.max": "1", "file": "$dir/out.txt",
 "topics": "lines-$id", "consumer.override.isolation.level": "read_committed"}
END
until_ok 60 is_running source && until_ok 60 is_running sink && until_ok 60 has_lines 1 || exit 2

kill -9 $pid
wait $pid 2>/dev/null
seq $((count / 2 + 1)) "$count" >> "$dir/in.txt"
worker & pid=$!
until_ok 120 has_lines "$count"
sleep 3

topics=$(rest GET connectors/source/topics)
running=$(rest GET 'connectors?expand=status' | grep -o RUNNING | wc -l)
missing=$(comm -23 <(sort "$dir/in.txt") <(sort -u "$dir/out.txt") | wc -l)
twice_in_file=$(sort "$dir/out.txt" | uniq -d | wc -l)
twice=$(java -Xmx128m "$log_level" -cp "$work/kafka/lib/*" "$here/Twice.java" "lines-$id")
pass=false
[ "$missing $twice $running" = "0 0 4" ] && pass=true
printf '{"test":"connect","lines":%s,"missing":%s,"twice_in_topic":%s,' "$count" "$missing" "$twice"
printf '"twice_in_file":%s,"running":%s,"topics":%s,"pass":%s}\n' \
    "$twice_in_file" "$running" "$topics" $pass
$pass

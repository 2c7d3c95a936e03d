#!/usr/bin/env bash
# flink.sh [COUNT=20000] [FAILURES=3]: Apache Flink with a Kafka source, a map that fails on
# purpose, and an exactly-once sink. Every number must arrive once. See common.sh.
. "$(dirname "$0")/common.sh"
fetch flink
compile flink FlinkEos
exec java -Xmx"${HEAP:-768m}" -XX:+UseSerialGC "$log_level" \
    --add-opens=java.base/java.util=ALL-UNNAMED --add-opens=java.base/java.lang=ALL-UNNAMED \
    -cp "$work/flink/classes:$work/flink/lib/*" FlinkEos "$BOOTSTRAP" "$@" 2>> "$work/flink.log"

#!/usr/bin/env bash
# KAFDROP=RELEASE.jar BOOTSTRAP=HOST:PORT start.sh runs Kafdrop at http://127.0.0.1:PORT, in the
# foreground. It reads the same variables as the scripts in ../engines.
set -eu
work=${WORK:-${TMPDIR:-/tmp}/kafdrop}
port=${PORT:-9000}
jar=$(readlink -f "${KAFDROP:?set KAFDROP to the jar of a release}")
mkdir -p "$work/$port"
cd "$work/$port"
(umask 077; printf '%s\n' "${CLIENT:-}" > kafka.properties)
exec java -Xmx"${HEAP:-256m}" -Xss512k -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -jar "$jar" \
    --kafka.brokerConnect="${BOOTSTRAP:?set BOOTSTRAP=HOST:PORT}" --server.address=127.0.0.1 \
    --server.port="$port" --management.server.port="$port" --message.sendEnabled=true "$@"

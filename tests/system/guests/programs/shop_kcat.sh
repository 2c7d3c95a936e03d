#!/bin/sh
# The shop of shop_confluent.py, with kcat. It is also a test of pipes and child processes.
# Without -E, kcat quits when it has no connection for a moment, and drops the orders that it has read ahead.
if [ "$1" = sell ]; then
    for number in $(seq "$ORDERS"); do
        echo "$$-$number"
        sleep "${GAP_MS}e-3"
    done | kcat -P -E -b "$KAFKA_BOOTSTRAP_SERVERS" -t orders -X enable.idempotence=true
else
    exec kcat -q -u -b "$KAFKA_BOOTSTRAP_SERVERS" -X auto.offset.reset=earliest -f 'billed %s\n' -G billing orders
fi

"""analysis.py [COUNT]: counts the clicks on each product (kafka-python)."""
import signal
import sys
from collections import Counter
from itertools import islice

from kafka import KafkaConsumer

signal.signal(signal.SIGINT, lambda *_: sys.exit(130))  # Ctrl-C, without a traceback
count = int(sys.argv[1]) if len(sys.argv) > 1 else None
clicks = Counter()
# Closing the consumer commits its offsets and leaves the group.
with KafkaConsumer("cliques_do_site", bootstrap_servers="127.0.0.1:9092",
                   group_id="analise", auto_offset_reset="earliest") as consumer:
    for record in islice(consumer, count):
        product = record.value.decode()
        clicks[product] += 1
        print(f"{product}: {clicks[product]}")

"""Mixed load with a fault in every round. With --long, there are 120 rounds of a minute.

Node 1 is never restarted, so a leak would show there. The lines that -s prints are those of
tests/results/operations/soak.tsv."""
import json
import random
import re
import statistics
import time

import pytest
from operations.mixed_load import MixedLoad, new_cluster
from seams.site import KINDS

from harness.web import get


def kill(site, chance, seconds):
    number = chance.choice((2, 3, 4))
    site.kill(number)
    time.sleep(seconds)
    site.restart(number)


def stop(site, chance, seconds):
    node = site.cluster.node(chance.choice((2, 3, 4))).stop()
    time.sleep(seconds)
    node.start()


def pause(site, chance, seconds):
    node = chance.choice(site.cluster.nodes)
    node.pause()
    time.sleep(seconds)
    node.resume()


def lose_store(site, _chance, seconds):
    hidden = site.cluster.store.rename(site.cluster.scratch / "hidden")
    time.sleep(seconds)
    hidden.rename(site.cluster.store)


def drain(site, chance, _seconds):
    number = chance.choice((2, 3, 4))
    site.glasslog("decommission", number, "--drain-only")
    site.glasslog("decommission", number, "--cancel")
    site.glasslog("rebalance")


FAULTS = (kill, pause, stop, lose_store, kill, drain)


def usage(node):
    """Resident memory in MiB, and open descriptors."""
    values = dict(re.findall(r"(?m)^process_(\w+) (\d+)$", get(node.http, "/metrics")))
    return round(int(values["resident_memory_bytes"]) / 2**20, 1), int(values["open_fds"])


def latencies(site):
    """The median and the 99th percentile of writes with acks=all, in milliseconds."""
    report = site.glasslog("perf", "produce", "bulk", "-n", 1000, "--rate", 500, "--json")
    return [json.loads(report)["latency_ms"][key] for key in ("p50", "p99")]


@pytest.mark.timeout(9000)
def test_nothing_is_lost_and_nothing_grows(cluster, glasslog, options):
    nodes = new_cluster(cluster, KINDS, {"glasslog.remote.metadata.cleanup.interval.ms": 10_000}).start()
    site = cluster.adopt(MixedLoad(nodes, glasslog.path)).begin()
    site.glasslog("rebalance")
    chance, began, round_seconds = random.Random(options.seed), time.monotonic(), 60 if options.full else 0
    usages = []
    print("\nminute\tfault\tp50 ms\tp99 ms", *(f"MiB {node.id}\tdescriptors {node.id}" for node in nodes.nodes),
          sep="\t")
    for number in range(options.count(len(FAULTS), 120)):
        fault = FAULTS[number % len(FAULTS)]
        fault(site, chance, chance.uniform(1, 12 if options.full else 6))
        site.wait_until_in_sync()
        site.let_work()
        site.work_until(began + (number + 0.9) * round_seconds)
        usages.append([value for node in nodes.nodes for value in usage(node)])
        print(number + 1, fault.__name__, *latencies(site), *usages[-1], sep="\t", flush=True)
        site.work_until(began + (number + 1) * round_seconds)

    print(f"{site.check_nothing_lost()} records are on every replica")
    quarter = len(usages) // 4
    for series in zip(*usages) if options.full else ():
        assert statistics.median(series[-quarter:]) < 1.15 * statistics.median(series[-2 * quarter:-quarter])

#!/usr/bin/env python3
"""Measures an honest producer alone, and beside each of ten hostile tenants.

    tests/bench/hostile_tenants.py GLASSLOG [--rounds N] [--reactors N] [--only NAME]

The broker has a core for each reactor, and no quotas. Both tenants share the last core, on which
the honest one has priority. It has the default settings of a producer. Tenants differ by their
loopback addresses. If the reactors need all cores, run this as root.
"""
import argparse
import contextlib
import itertools
import json
import multiprocessing
import os
import select
import signal
import socket
import statistics
import struct
import sys
import time
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "system"))
from harness.broker import Broker  # noqa: E402
from harness.protocol import wire  # noqa: E402
from harness.protocol.requests import GZIP, Peer, plain  # noqa: E402

SOURCE = "127.0.0.2"
ATTACK_SECONDS_MAX = 60
# Small limits, which an attack reaches within its head start.
CONFIG = {"max.connections": 500, "glasslog.groups.memory.bytes": 2_000_000,
          "glasslog.transactions.memory.bytes": 500_000, "offsets.topic.num.partitions": 1,
          "transaction.state.log.num.partitions": 1}


def text(value):
    return struct.pack(">h", len(value)) + value.encode()


def produce(records):
    body = struct.pack(">hhii", -1, -1, 30_000, 1) + text("hostile") + struct.pack(">iii", 1, 0, len(records))
    return wire.request(0, 7, body + records)


def flood(address, requests, connection_count=32, reads=True):
    """Keeps each connection full of requests, and replaces one that the broker closes."""
    unsent = {}
    while True:
        while len(unsent) < connection_count:
            stream = wire.connect(address, source=SOURCE)
            stream.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 65_536)
            stream.setblocking(False)
            unsent[stream] = b""
        readable, writable, _ = select.select(unsent if reads else [], unsent, [], 1)
        for stream in {*readable, *writable}:
            try:
                if stream in readable and not stream.recv(1 << 18):
                    raise ConnectionResetError
                if stream in writable:
                    rest = unsent[stream] or memoryview(next(requests))
                    unsent[stream] = rest[stream.send(rest):]
            except ConnectionError:
                del unsent[stream]
        time.sleep(0.002)


def numbered(request_of):
    numbers = itertools.count(1000)
    while True:
        yield b"".join(request_of(next(numbers)) for _ in range(100))


def unfinished_requests(address):
    streams = [wire.connect(address, timeout=0.2, source=SOURCE) for _ in range(8)]
    for stream in streams:
        with contextlib.suppress(OSError):
            stream.sendall(struct.pack(">ihh", 100_000_000, 0, 9) + bytes(90_000_000))
    for stream in itertools.cycle(streams):
        with contextlib.suppress(OSError):
            stream.send(b"x")
        time.sleep(0.1)


def unread_responses(address):
    flood(address, itertools.repeat(wire.fetch_v4("hostile", 0, 0, 20_000_000) * 100), reads=False)


def all_connections(address):
    with contextlib.ExitStack() as held:
        for _ in range(600):
            with contextlib.suppress(ConnectionResetError):
                held.enter_context(wire.connect(address, source=SOURCE))
        time.sleep(ATTACK_SECONDS_MAX)


def new_connections(address):
    while True:
        with contextlib.suppress(ConnectionResetError), wire.connect(address, source=SOURCE) as stream:
            stream.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))


def metadata_flood(address):
    flood(address, itertools.repeat(wire.metadata_v1("wide") * 1000))


def waiting_fetches(address):
    flood(address, itertools.repeat(wire.fetch_v4("wide", 0, 0, 1000, 30_000, min_bytes=1) * 500), 200)


def producer_ids(address):
    flood(address, numbered(lambda number: produce(plain(b"", sender=(number, 0, 0)))))


def transactional_ids(address):
    flood(address, numbered(lambda number: wire.request(22, 1, text(f"id-{number}") + struct.pack(">i", 60_000))))


def groups(address):
    offset = struct.pack(">ihi", -1, 0, 1) + text("hostile") + struct.pack(">iiqh", 1, 0, 0, 0)
    flood(address, numbered(lambda number: wire.request(8, 5, text(f"group-{number}") + offset)))


def compressed_zeros(address):
    flood(address, itertools.repeat(produce(plain(bytes(1_000_000), codec=GZIP)) * 20))


ATTACKS = (unfinished_requests, unread_responses, all_connections, new_connections, metadata_flood, waiting_fetches,
           producer_ids, transactional_ids, groups, compressed_zeros)


def run_attack(attack, address):
    signal.alarm(ATTACK_SECONDS_MAX)
    os.nice(10)
    attack(address)


def measure(broker, shares_a_core):
    """Records per second at full speed, and the p99 in milliseconds at 2,000 records a second."""
    # Otherwise the producer would measure how long Linux lets it wait behind a busy reactor.
    if shares_a_core:
        os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(1))
    fast, steady = (json.loads(broker.run("perf", "produce", "honest", "--json", "--record-bytes", 200, *more).stdout)
                    for more in (("-n", 500_000), ("-n", 4000, "--rate", 2000)))
    os.sched_setscheduler(0, os.SCHED_OTHER, os.sched_param(0))
    return fast["records_per_second"], steady["latency_ms"]["p99"]


def compare(options, attack, cores):
    os.sched_setaffinity(0, cores[:options.reactors])
    with Broker(options.glasslog, {**CONFIG, "glasslog.reactors": options.reactors}) as broker:
        os.sched_setaffinity(0, cores[-1:])
        peer = Peer(broker)
        for topic, partitions in ("honest", 1), ("hostile", 1), ("wide", 50):
            peer.create(topic, partitions=partitions)
        broker.run("perf", "produce", "hostile", "-n", 20_000)
        peer.commit("first", "hostile", 0)
        peer.init_producer("first")
        shares_a_core = options.reactors >= len(cores)
        alone = measure(broker, shares_a_core)
        attacker = multiprocessing.Process(target=run_attack, args=(attack, broker.address), daemon=True)
        attacker.start()
        time.sleep(3)
        beside = measure(broker, shares_a_core)
        assert attacker.is_alive(), f"{attack.__name__} has ended early"
        attacker.kill()
    return beside[0] / alone[0], alone[1], beside[1], beside[1] / alone[1]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("glasslog")
    parser.add_argument("--reactors", type=int, default=1)
    parser.add_argument("--rounds", type=int, default=3, help="the figures are their medians")
    parser.add_argument("--only", choices=[attack.__name__ for attack in ATTACKS], nargs="+")
    options, cores = parser.parse_args(), sorted(os.sched_getaffinity(0))
    print("hostile tenant", "throughput, ratio", "p99 alone, ms", "p99 beside it, ms", "p99, ratio", sep="\t")
    for attack in ATTACKS:
        if not options.only or attack.__name__ in options.only:
            rounds = [compare(options, attack, cores) for _ in range(options.rounds)]
            print(attack.__name__.replace("_", " "), *(f"{statistics.median(one):.2f}" for one in zip(*rounds)),
                  sep="\t", flush=True)


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""How the costs of one node grow with its partitions, each of which has a record.

  clean start   seconds and CPU seconds from the start after SIGTERM until all partitions have a
                leader that returns their end offset
  kill -9       the same after kill -9
  idle minute   CPU milliseconds without clients, with the default settings
  heartbeat     CPU microseconds of broker and controller: what an idle node needs in addition
                with broker.heartbeat.interval.ms=10, divided by 100 heartbeats a second
"""
import argparse
import json
import os
import resource
import shutil
import struct
import sys
import time
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "interop"))

import raw  # noqa: E402  (the path is set above)
import servers  # noqa: E402
from suite import questions, wire  # noqa: E402
from suite.outcome import Failure, Skip, check  # noqa: E402

PRODUCE, LIST_OFFSETS = 0, 2
TIMEOUT_S = 600
SETTLE_S = 2
HEARTBEAT_MS = 10
HEADER = """| broker | partitions | clean start | its CPU | after kill -9 | its CPU | idle minute | heartbeat |
|---|---|---|---|---|---|---|---|"""
ROW = ("| {broker} | {partitions:,} | {clean_s:.2f} s | {clean_cpu_s:.2f} s | {killed_s:.2f} s "
       "| {killed_cpu_s:.2f} s | {idle_minute_ms:.0f} ms | {heartbeat_us:.0f} us |")


def cpu_seconds(server):
    """From Linux's CPU clock of the process: the ticks of /proc are too coarse for an idle node."""
    return time.clock_gettime(~server.process.pid << 3 | 2)


def for_all(topics, fields):
    """The topics of a request, with the same fields for each partition."""
    return struct.pack(">i", len(topics)) + b"".join(
        struct.pack(f">h{len(name)}si", len(name), name.encode(), count)
        + b"".join(struct.pack(">i", index) + fields for index in range(count))
        for name, count in topics.items())


def have_end_offset(server, topics, offset):
    request = struct.pack(">i", -1) + for_all(topics, struct.pack(">q", -1))
    try:
        response = wire.ask(server.address, wire.request(LIST_OFFSETS, 1, request), TIMEOUT_S)
    except OSError:
        return False
    if response is None:
        return False
    reader = questions.Reader(response[4:])
    for _ in range(reader.take("i")):
        reader.take(f"{reader.take('h')}s")
        rows = [reader.take("ihqq") for _ in range(reader.take("i"))]
        if any(error or end != offset for _, error, _, end in rows):
            return False
    return True


def wait_for_end_offset(server, topics, offset):
    """Asks for one partition first, so that waiting costs the broker little."""
    deadline = time.monotonic() + TIMEOUT_S
    for asked, pause in (({next(iter(topics)): 1}, 0.01), (topics, 0.1)):
        while not have_end_offset(server, asked, offset):
            server.check_alive()
            check(time.monotonic() < deadline, f"not all partitions end at offset {offset}")
            time.sleep(pause)


def fill(server, topics):
    for name, count in topics.items():
        raw.create_topic(server.address, name, count)
    wait_for_end_offset(server, topics, 0)
    batch = raw.batch(1, 100, int(time.time() * 1000))
    request = struct.pack(">hhi", -1, 1, TIMEOUT_S * 1000)
    request += for_all(topics, struct.pack(">i", len(batch)) + batch)
    wire.ask(server.address, wire.request(PRODUCE, 7, request), TIMEOUT_S)
    wait_for_end_offset(server, topics, 1)


def restart(server, topics, end):
    """Seconds and CPU seconds of the start after end()."""
    end()
    server.process.wait(TIMEOUT_S)
    began = time.monotonic()
    server.launch()
    wait_for_end_offset(server, topics, 1)
    return time.monotonic() - began, cpu_seconds(server)


def idle_load(server, seconds):
    """CPU seconds per second."""
    time.sleep(SETTLE_S)
    before = cpu_seconds(server)
    time.sleep(seconds)
    return (cpu_seconds(server) - before) / seconds


def measure(server, partitions, options):
    size = options.topic_size
    topics = {f"t{first}": min(size, partitions - first) for first in range(0, partitions, size)}
    row = {"broker": server.label, "partitions": partitions}
    server.prepare()
    server.launch()
    try:
        server.wait_for_answer()
        fill(server, topics)
        row["clean_s"], row["clean_cpu_s"] = restart(server, topics, server.process.terminate)
        idle = idle_load(server, options.idle_seconds)
        row["idle_minute_ms"] = idle * 60_000
        row["killed_s"], row["killed_cpu_s"] = restart(server, topics, server.process.kill)
        server.set("broker.heartbeat.interval.ms", HEARTBEAT_MS)
        restart(server, topics, server.process.terminate)
        row["heartbeat_us"] = (idle_load(server, options.idle_seconds) - idle) * HEARTBEAT_MS * 1000
        return row
    finally:
        server.kill()
        shutil.rmtree(server.scratch, ignore_errors=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", help="the glasslog program")
    parser.add_argument("--partitions", default="1000,3000,9000", help="numbers of partitions")
    parser.add_argument("--topic-size", type=int, default=100, help="partitions of each topic")
    parser.add_argument("--idle-seconds", type=float, default=60, help="of each idle measurement")
    parser.add_argument("--kafka-peer", metavar="DIR", default=os.environ.get("KAFKA_PEER"),
                        help="also measure this Apache Kafka, with the last number of partitions")
    parser.add_argument("--json", action="store_true")
    options = parser.parse_args()
    _, files_max = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
    counts = [int(count) for count in options.partitions.split(",")]
    runs = [(servers.Glasslog, options.program, count) for count in counts]
    if options.kafka_peer:
        runs.append((servers.Kafka, options.kafka_peer, counts[-1]))
    if not options.json:
        print(HEADER)
    for kind, path, count in runs:
        row = measure(kind(path), count, options)
        print(json.dumps(row) if options.json else ROW.format(**row), flush=True)


if __name__ == "__main__":
    try:
        main()
    except (Failure, Skip) as problem:
        sys.exit(f"growth.py: {problem}")

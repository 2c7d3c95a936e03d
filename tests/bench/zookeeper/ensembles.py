#!/usr/bin/env python3
"""Glasslog beside Apache ZooKeeper, with default settings. The two take turns in every round, and
the one that waits is idle. The figures are medians, after one round that warms up the JVM."""
import argparse
import contextlib
import os
import resource
import statistics
import sys
import time
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(1, str(Path(__file__).resolve().parents[2] / "system"))

from harness import place  # noqa: E402
from harness.zookeeper import client as zk  # noqa: E402
from harness.zookeeper.ensemble import Ensemble  # noqa: E402

VALUE = "x" * 100
CONNECTIONS, IN_FLIGHT = 6, 100
# Sessions send no pings here, so they must not expire.
SESSION_MS = 3_600_000
CONFIG = {"maxSessionTimeout": SESSION_MS}


class Servers(Ensemble):
    def command(self, config_path):
        """With the heap limit and the compiler of zkServer.sh, not the flags for short tests."""
        command = super().command(config_path)
        if not self.is_apache:
            return command
        return ["java", "-Xmx1000m", *(word for word in command[1:] if not word.startswith("-X"))]

    def cpu_seconds(self):
        return sum(node.cpu_seconds() for node in self.nodes)

    @contextlib.contextmanager
    def sessions(self, count):
        """Spread evenly over the servers."""
        clients = [zk.Client(SESSION_MS).connect(self.nodes[n % 3].address) for n in range(count)]
        yield clients
        for client in clients:
            client.call(zk.close_session())
            client.disconnect()


def pipeline(clients, requests):
    """Sends them all, with up to IN_FLIGHT on each connection."""
    step = len(clients) * IN_FLIGHT
    for first in range(0, len(requests), step):
        for number, client in enumerate(clients):
            client.send(*requests[first + number:first + step:len(clients)])
        for client in clients:
            while client.received < client.sent:
                reply = client.receive()
                assert reply.error == 0, f"a request failed: {reply}"


def per_cpu_second(servers, requests):
    """Repeats the requests until they have cost a second: /proc counts in ticks of 10 ms."""
    with servers.sessions(CONNECTIONS) as clients:
        before, done = servers.cpu_seconds(), 0
        while (used := servers.cpu_seconds() - before) < 1:
            pipeline(clients, requests)
            done += len(requests)
        return done / used


def reads(servers, paths):
    return per_cpu_second(servers, [zk.get_data(path) for path in paths])


def writes(servers, paths):
    return per_cpu_second(servers, [zk.set_data(path, VALUE) for path in paths])


def write_p99_ms(servers, paths):
    """One write at a time, at each server in turn."""
    times = []
    with servers.sessions(3) as clients:
        for number, path in enumerate(paths[:3000]):
            began = time.perf_counter()
            reply = clients[number % 3].call(zk.set_data(path, VALUE))
            times.append(time.perf_counter() - began)
            assert reply.error == 0, f"a write failed: {reply}"
    return 1000 * statistics.quantiles(times, n=100)[98]


def memory_mib(servers, paths):
    """Of the largest server, with a session for every 100 znodes."""
    with servers.sessions(len(paths) // 100):
        return max(node.memory_kib() for node in servers.nodes) / 1024


def without_leader_ms(servers, paths):
    """From kill -9 of the leader to the first acknowledged write."""
    leader = servers.wait_until_calm()
    address = servers.node(leader.id % 3 + 1).address
    client = zk.Client(SESSION_MS).connect(address)
    began = time.perf_counter()
    leader.kill()
    while True:
        try:
            if not client.socket:
                client.connect(address)
            assert client.call(zk.set_data(paths[0], VALUE)).error == 0, "a write failed"
            break
        except OSError:
            assert time.perf_counter() - began < 120, "no leader for 120 s"
            client.disconnect()
            time.sleep(0.002)
    seconds = time.perf_counter() - began
    client.call(zk.close_session())
    client.disconnect()
    leader.launch()
    servers.wait_until_calm()
    servers.call(leader, zk.sync())
    return 1000 * seconds


# Memory comes before the load has grown a heap, and kills last: a new JVM is slow again.
MEASURES = {"memory of a server, MiB": memory_mib, "reads per CPU-second": reads,
            "writes per CPU-second": writes, "p99 of a write, ms": write_p99_ms,
            "time without a leader, ms": without_leader_ms}


def run(options):
    _, files_max = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
    count, rounds = options.count, options.rounds
    paths = [f"/{n % 100}/{n}" for n in range(count)]
    with Servers(options.broker_bin, config=CONFIG, is_apache=False) as ours, \
            Servers(options.broker_bin, config=CONFIG, is_apache=True) as apache:
        for servers in (ours, apache):
            with servers.sessions(CONNECTIONS) as clients:
                pipeline(clients, [zk.create(f"/{n}") for n in range(100)])
                pipeline(clients, [zk.create(path, VALUE) for path in paths])
            for node in servers.nodes:
                servers.call(node, zk.sync())
        print(f"{count} znodes of {len(VALUE)} bytes, {count // 100} sessions, {rounds} rounds\n")
        print("| | Glasslog | ZooKeeper 3.9.3 | ratio |\n|---|---|---|---|")
        for name, measure in MEASURES.items():
            rows = [(measure(ours, paths), measure(apache, paths)) for _ in range(1 + rounds)]
            columns = list(zip(*rows[1:]))
            cells = [f"{statistics.median(c):,.1f} ({min(c):,.1f} to {max(c):,.1f})"
                     for c in columns]
            ratio = statistics.median(columns[0]) / statistics.median(columns[1])
            print(f"| {name} | {cells[0]} | {cells[1]} | {ratio:.2f} |")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--broker-bin", metavar="PATH", type=os.path.abspath,
                        default=str(place.ROOT / "build" / "release" / "bin" / "glasslog"))
    parser.add_argument("--count", type=int, default=100_000, help="number of znodes")
    parser.add_argument("--rounds", type=int, default=5)
    run(parser.parse_args())


if __name__ == "__main__":
    main()

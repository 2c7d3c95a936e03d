#!/usr/bin/env python3
"""Measures a secure node. Run it with the Python of tests/system/setup.sh.

timing  the time to reject a wrong password and an unknown user
speed   throughput and CPU time with TLS
"""

import argparse
import random
import socket
import statistics
import struct
import subprocess
import sys
import tempfile
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT / "tests" / "system"))

from security.node import JAVA, SecureNode, make_world  # noqa: E402


def timing(start, options):
    """Each try has its own address and there are few for each user, or else the growing delay would
    begin."""
    users = " ".join(f'user_u{i}="the-right-password"' for i in range(10_000))
    jaas = f"{JAVA}.plain.PlainLoginModule required {users};"
    config = {
        "connection.failed.authentication.delay.ms": 0,
        "listener.name.reauth.plain.sasl.jaas.config": jaas,
    }
    kinds = {
        "first byte": b"\0u%d\0xhe-right-password",
        "last byte": b"\0u%d\0the-right-passworx",
        "unknown user": b"\0v%d\0the-right-password",
    }
    times = {kind: [] for kind in kinds}
    for _ in range(max(1, options.tries // 3_000)):
        with start(config) as node:
            tries = [
                (kind, i) for kind in kinds for i in random.sample(range(1_000, 10_000), 1_000)
            ]
            for number, (kind, i) in enumerate(random.sample(tries, len(tries))):
                token = kinds[kind] % i
                with socket.create_connection(
                    ("127.0.0.1", node.port("REAUTH")),
                    None,
                    (f"127.1.{number // 250}.{1 + number % 250}", 0),
                ) as link:
                    link.sendall(struct.pack(">ihhih", 17, 17, 1, 1, -1) + b"\0\5PLAIN")
                    link.recv(999)
                    began = time.perf_counter_ns()
                    link.sendall(
                        struct.pack(">ihhihi", 14 + len(token), 36, 0, 2, -1, len(token)) + token
                    )
                    assert b"Invalid" in link.recv(999)
                    times[kind].append((time.perf_counter_ns() - began) / 1000)
    for kind, all_times in times.items():
        low, median, high = statistics.quantiles(all_times, n=4)
        error = 1.57 * (high - low) / len(all_times) ** 0.5
        print(f"{kind}: median {median:.2f} ± {error:.2f} µs (95 %), {len(all_times)} tries")


def speed(start, options):
    """Throughput and CPU time with TLS."""
    megabytes = 400
    for kafka in (False, True) if options.kafka else (False,):
        with start(is_kafka=kafka) as node:
            (node.world / "records").write_text(("x" * 9_999 + "\n") * (100 * megabytes))
            for topic in ("warm", "measured"):
                node.create_topic(topic)
                for name, words in (
                    ("produce", ("-P", "-l", node.world / "records")),
                    ("consume", ("-C", "-e", "-f", "")),
                ):
                    began, used = time.monotonic(), node.cpu_seconds()
                    subprocess.run(
                        node.kcat(
                            "SASL_SSL",
                            "admin",
                            "-t",
                            topic,
                            "-Xfetch.wait.max.ms=10",
                            "-Xqueued.max.messages.kbytes=1000000",
                            *words,
                        ),
                        check=True,
                    )
                    if topic == "measured":
                        print(
                            f"{'Kafka' if kafka else 'Glasslog'} {name}: "
                            f"{megabytes / (time.monotonic() - began):.0f} MB/s, "
                            f"{1000 * (node.cpu_seconds() - used) / megabytes:.2f} ms of CPU per MB"
                        )


def main():
    measurements = {"timing": timing, "speed": speed}
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("names", nargs="+", choices=measurements)
    parser.add_argument("--broker-bin", default=ROOT / "build/release/bin/glasslog")
    parser.add_argument("--kafka", action="store_true", help="speed: also measure Apache Kafka")
    parser.add_argument("--tries", type=int, default=102_000, help="of timing")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="glasslog-security-") as folder:
        world = make_world(Path(folder))

        def start(config=None, is_kafka=False):
            return SecureNode(options.broker_bin, config, world=world, is_kafka=is_kafka)

        for name in options.names:
            measurements[name](start, options)


if __name__ == "__main__":
    main()

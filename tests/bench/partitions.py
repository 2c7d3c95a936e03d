#!/usr/bin/env python3
"""How a cluster of three processes copes with many partitions: the time to create them, until all
of them have a leader after kill -9 of a node, and until its replicas are in sync again after its
restart; memory and open files of a node.

    tests/bench/partitions.py GLASSLOG [--partitions 100,1000,9000] [--json] [--plot FILE.png]
"""
import argparse
import json
import os
import shutil
import subprocess
import sys
import tempfile
import time

REPLICAS = 3
TIMEOUT_S = 300


class Cluster:
    def __init__(self, program, port):
        self.program = program
        self.port = port
        self.data = tempfile.mkdtemp(prefix="glasslog-partitions-")
        self.up = subprocess.Popen([program, "up", "--nodes", "3", "--data", self.data, "--port", str(port)],
                                   stdout=subprocess.DEVNULL)
        wait_until(lambda: self.status().get("is_ready", True) and self.count() == 0, "start")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.call("up", "--stop", "--data", self.data)
        self.up.wait(60)
        shutil.rmtree(self.data, ignore_errors=True)

    def call(self, *words):
        return subprocess.run([self.program, *words], capture_output=True, text=True, check=False)

    def status(self):
        return {"is_ready": self.call("up", "--status", "--data", self.data).returncode == 0}

    def servers(self, without=None):
        return ",".join(f"127.0.0.1:{self.port + i}" for i in range(3) if i + 1 != without)

    def count(self, *filters, without=None):
        """The number of partitions that a filter of `topic describe` selects; None: no answer."""
        answer = self.call("topic", "describe", *filters, "--json", "-b", self.servers(without))
        if answer.returncode != 0:
            return None
        topics = json.loads(answer.stdout or "[]")
        return sum(len(topic["partitions"]) for topic in topics)

    def pid(self, node):
        for process in filter(str.isdigit, os.listdir("/proc")):
            try:
                with open(f"/proc/{process}/cmdline", encoding="utf-8") as file:
                    words = file.read().split("\0")
            except OSError:
                continue
            if "broker" in words and any(f"{self.data}/node-{node}/" in word for word in words):
                return process
        return None

    def memory_mb(self, node):
        with open(f"/proc/{self.pid(node)}/status", encoding="utf-8") as file:
            return next(int(line.split()[1]) // 1024 for line in file if line.startswith("VmRSS"))

    def open_files(self, node):
        return len(os.listdir(f"/proc/{self.pid(node)}/fd"))

    def folders(self):
        data = [f"{self.data}/node-{node}/data" for node in (1, 2, 3)]
        return sum(name.startswith("many-") for directory in data for name in os.listdir(directory))


def wait_until(condition, what):
    start = time.monotonic()
    while not condition():
        if time.monotonic() - start > TIMEOUT_S:
            sys.exit(f"partitions.py: {what}: not done after {TIMEOUT_S} s")
        time.sleep(0.05)


def measure(program, port, partitions):
    with Cluster(program, port) as cluster:
        start = time.monotonic()
        created = cluster.call("topic", "create", "many", "--partitions", str(partitions),
                               "--replication-factor", str(REPLICAS), "-b", cluster.servers())
        if created.returncode != 0:
            sys.exit(f"partitions.py: {created.stderr}")
        wait_until(lambda: cluster.folders() == REPLICAS * partitions, "create")
        result = {"partitions": partitions, "create_s": time.monotonic() - start,
                  "memory_mb": cluster.memory_mb(1), "open_files": cluster.open_files(1)}
        start = time.monotonic()
        cluster.call("up", "--kill", "1", "--data", cluster.data)
        wait_until(lambda: cluster.count("--offline", without=1) == 0
                   and cluster.count("--under-replicated", without=1) == partitions, "failover")
        result["leaders_s"] = time.monotonic() - start
        start = time.monotonic()
        cluster.call("up", "--restart", "1", "--data", cluster.data)
        wait_until(lambda: cluster.count("--under-replicated", without=1) == 0, "restart")
        result["in_sync_s"] = time.monotonic() - start
        return result


def plot(results, path):
    from matplotlib.figure import Figure  # only --plot needs it
    figure = Figure(figsize=(9, 3.4), layout="constrained")
    times, memory = figure.subplots(1, 2)
    counts = [one["partitions"] for one in results]
    for key, label in (("create_s", "created"), ("in_sync_s", "in sync after a restart"),
                       ("leaders_s", "all led after kill -9")):
        times.plot(counts, [one[key] for one in results], "o-", label=label)
    times.legend()
    memory.plot(counts, [one["memory_mb"] for one in results], "o-")
    for axes, label in ((times, "seconds"), (memory, "memory of a node, MB")):
        axes.set(xlabel="partitions, each with three replicas", ylabel=label, xlim=0, ylim=0)
        axes.grid(alpha=0.3)
    figure.savefig(path)


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n\n", maxsplit=1)[0])
    parser.add_argument("program", help="the glasslog program")
    parser.add_argument("--partitions", default="100,1000,3000,9000", help="numbers of partitions")
    parser.add_argument("--port", type=int, default=29092)
    parser.add_argument("--json", action="store_true")
    parser.add_argument("--plot", metavar="FILE", help="also draw the growth (needs matplotlib)")
    options = parser.parse_args()
    results = []
    if not options.json:
        print("partitions  create  all led  in sync  memory of a node  open files")
    for partitions in map(int, options.partitions.split(",")):
        one = measure(options.program, options.port, partitions)
        results.append(one)
        if options.json:
            print(json.dumps(one), flush=True)
            continue
        print(f"{partitions:10}  {one['create_s']:5.2f} s  {one['leaders_s']:5.2f} s  {one['in_sync_s']:5.2f} s"
              f"  {one['memory_mb']:13} MB  {one['open_files']:10}", flush=True)
    if options.plot:
        plot(results, options.plot)


if __name__ == "__main__":
    main()

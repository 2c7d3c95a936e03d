"""The same scripts, without faults, in the direct simulation, in the full simulation and on four
processes: every partition must end with the same offsets, keys, values and headers (tests/digest).
"""
import subprocess
from pathlib import Path

from harness.cluster import Cluster
from harness.outcome import check, say

SCRIPTS = 2
SCRIPTS_FULL = 20


def run(session):
    with Cluster(session, ["combined"] * 3 + ["broker"]) as cluster:
        program = Path(cluster.binary).with_name("digest")
        check(program.exists(), f"{program} does not exist: build the target digest")
        port = cluster.node(1).broker.rsplit(":", 1)[1]
        first = session.options.seed
        seen = set()
        for seed in range(first, first + session.count(SCRIPTS, SCRIPTS_FULL)):
            direct, full, real = (digest(program, seed, at) for at in ("direct", "full", port))
            check(direct == full == real,
                  f"seed {seed}: direct {direct}; full {full}; on sockets {real}")
            check(real not in seen, f"seed {seed} has the digest of another script")
            seen.add(real)
            say(f"  seed {seed}: {real} in all three")


def digest(program, seed, where):
    done = subprocess.run([program, str(seed), where], capture_output=True, text=True, check=False,
                          timeout=120)
    check(done.returncode == 0, f"digest {seed} {where}: {done.stderr}")
    return ", ".join(done.stdout.splitlines())

"""The same scripts, without faults, in the direct simulation, in the full simulation and on four
processes: every partition must end with the same offsets, keys, values and headers (tests/digest).
"""
import subprocess

SCRIPTS = 2
SCRIPTS_FULL = 20


def test_simulations_and_processes_end_with_the_same_records(cluster, options, programs):
    program = programs["digest"]
    nodes = cluster(["combined"] * 3 + ["broker"])
    port = nodes.node(1).broker.rsplit(":", 1)[1]
    first = options.seed
    seen = set()
    for seed in range(first, first + options.count(SCRIPTS, SCRIPTS_FULL)):
        direct, full, real = (digest(program, seed, at) for at in ("direct", "full", port))
        assert direct == full == real, \
            f"seed {seed}: direct {direct}; full {full}; on sockets {real}"
        assert real not in seen, f"seed {seed} has the digest of another script"
        seen.add(real)
        print(f"  seed {seed}: {real} in all three")


def digest(program, seed, where):
    done = subprocess.run([program, str(seed), where], capture_output=True, text=True, check=False,
                          timeout=120)
    assert done.returncode == 0, f"digest {seed} {where}: {done.stderr}"
    return ", ".join(done.stdout.splitlines())

"""`sim run --check-determinism` names the first event of each seeded leak, and the libraries of
the simulated code call nothing that could leak."""
import json
import re
import shutil

import pytest

from harness.place import ROOT
from harness.programs import Command

DETECTORS = {
    "pointer-order": "memory", "new-memory": "memory", "steady-clock": "system", "time": "system",
    "entropy": "system", "thread": "system", "time-zone": "environment", "static": "repetition",
    "observer": "tracing", "stack": "build", "float": "build", "argument-order": "build"}

# It has replication, a quorum, groups, transactions, compaction, and faults of processes, links and disks.
BROAD_SCENARIO = """\
scenario "Everything at once"
cluster  brokers 3 controllers 3 reactors 2 log.cleaner.backoff.ms=500
topic    orders partitions 2 replicas 3 min.insync.replicas=2
topic    totals replicas 3 cleanup.policy=compact segment.ms=500
load     p1 produce orders rate 50/s keys 20 idempotent
load     t1 consume orders group billing writes totals timeout 3s
load     c1 consume orders group audit protocol consumer
chaos    from 3s to 8s { crash 0.5/s, power-loss 0.3/s, cut 0.5/s, slow-disk 0.5/s } on servers
history  kafka
always   replication-sound
end      at 9s
"""

BANNED = re.compile(
    r"^(time|clock|clock_gettime|gettimeofday|localtime(_r)?|mktime|s?rand(om)?"
    r"|getrandom|getentropy|arc4random"
    r"|getenv|setlocale|gethostname|getpid|statv?fs(64)?|open(at)?(64)?|fopen(64)?"
    r"|socket|pthread_create|exp|log|pow)$|_clock::now|random_device|std::thread"
    r"|std::locale::global|_Prime_rehash_policy")

# The host of guests drives real processes. It reads their CPU time to find a thread that spins, knows its own
# process id, opens the user's files for them, and claims a core with a socket.
EXEMPT_SYMBOLS = {"libsim_host.a": {"clock_gettime", "getpid", "open", "socket"}}


def banned_symbols(library):
    listed = Command("nm")("--undefined-only", "--demangle", "--just-symbols", library).stdout
    return sorted({line for line in listed.splitlines() if BANNED.search(line.split("@")[0])})


@pytest.fixture(scope="module")
def other_build(programs, tmp_path_factory):
    """The program `leaky`, with some of its functions from another compiler."""
    leaky, folder = programs["leaky"], tmp_path_factory.mktemp("other-build")
    compiler = "g++" if "clang" in Command("readelf")("-p", ".comment", leaky).stdout else "clang++-19"
    if not shutil.which(compiler):
        pytest.skip(f"{compiler} is missing")
    library, script = folder / "build_leaks.so", folder / "other-build"
    Command(compiler)("-O2", "-ffast-math", "-ftrivial-auto-var-init=pattern", "-fPIC", "-c",
                      f"-I{ROOT}", ROOT / "tests/sim/leaks/build_leaks.cpp", "-o", folder / "leaks.o")
    Command("g++")("-shared", folder / "leaks.o", "-o", library)
    script.write_text(f'#!/bin/sh\nLD_PRELOAD={library} exec {leaky} "$@"\n')
    script.chmod(0o755)
    return script


@pytest.fixture
def check(programs, glasslog, other_build, tmp_path):
    """Returns the exit code, the results by detector, and the event with the leaked value."""
    leaky = Command(programs["leaky"])
    scenario, trace = tmp_path / "leak.scenario", tmp_path / "leak.trace"

    def run(leak):
        scenario.write_text("cluster brokers 1\ntopic orders\nload p1 produce orders rate 20/s\n"
                            f"use {leak}\nend at 2s\n")
        leaky("sim", "run", scenario, "--trace", trace, code=None)
        event = re.search(r'leaked \d+"\s+#(\d+)', glasslog("sim", "trace", "show", trace).stdout)
        done = leaky("sim", "run", scenario, "--check-determinism", "--against", other_build, "--json", code=None)
        results = {one["detector"]: one for one in map(json.loads, done.stdout.splitlines()) if "detector" in one}
        return done.returncode, results, int(event[1])
    return run


@pytest.mark.parametrize("leak, detector", DETECTORS.items())
def test_each_leak_is_found_at_its_event(check, leak, detector):
    code, results, event = check(leak)
    assert (code, results[detector]["result"], results[detector]["event"]) == (3, "leak", event)


def test_glasslog_has_no_leak(glasslog, tmp_path):
    (tmp_path / "broad.scenario").write_text(BROAD_SCENARIO)

    glasslog("sim", "run", tmp_path / "broad.scenario", "--check-determinism", timeout=500)


def test_a_run_that_fails_in_the_same_way_each_time_is_not_a_success(glasslog):
    assert "only the seed" in glasslog("sim", "run", "twins/znode-election", "--check-determinism", code=1).stdout


def test_a_build_that_does_not_run_is_not_a_success(glasslog):
    glasslog("sim", "run", "power-loss", "--check-determinism", "--against", "/bin/false", code=4)


def test_without_a_leak_nothing_is_found(check):
    code, results, _ = check("nothing")
    assert (code, {one["result"] for one in results.values()}) == (0, {"same"}), results
    assert set(results) == set(DETECTORS.values())


def test_simulated_code_calls_no_banned_function(programs):
    build = programs.build
    libraries = [one for one in [*build.glob("core/libcore_*.a"), *build.glob("sim/libsim_*.a")]
                 if not one.name.startswith(("libcore_os", "libcore_schema"))]
    assert len(libraries) > 20
    for library in libraries:
        assert set(banned_symbols(library)) <= EXEMPT_SYMBOLS.get(library.name, set()), library.name
    assert "getrandom" in " ".join(banned_symbols(programs["leaky"]))

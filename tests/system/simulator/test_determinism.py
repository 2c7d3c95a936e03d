"""Compares the trace hashes of the lessons and of the written scenarios at the top of scenarios/regressions between two
environments, and between builds. If a run differs, the test names its first differing event, and keeps both traces.

--count sets the number of seeds.
"""
import functools
import os
import subprocess
import tempfile
from pathlib import Path
from typing import NamedTuple

import pytest

from harness.place import ROOT

pytestmark = pytest.mark.timeout(1800)

ENVIRONMENTS = {
    "plain": {"TZ": "UTC", "LANG": "C"},
    # MALLOC_PERTURB_ changes what malloc leaves in memory. tcmalloc ignores it, so the C library comes first.
    "elsewhere": {"HOME": "/nowhere", "TZ": "Asia/Kathmandu", "LANG": "tr_TR.UTF-8",
                  "MALLOC_PERTURB_": "165", "LD_PRELOAD": "libstdc++.so.6 libc.so.6"},
    "shifted": {"GLASSLOG_SEED_SHIFT": "1"}}
# `headless` is from g++, which evaluates arguments in another order than clang.
BUILDS = ("wasm",)
SOAK_BUILDS = ("clang", "headless", "test")
SEEDS, SOAK_SEEDS = 2, 20


class World(NamedTuple):
    """A determinism_test, and the name of its environment."""
    program: Path
    environment: str

    def run(self, *words, check=True):
        """Each call has another working directory."""
        with tempfile.TemporaryDirectory() as folder:
            variables = {**os.environ, "HOME": folder, **ENVIRONMENTS[self.environment]}
            return subprocess.run([self.program, *map(str, words)], cwd=folder, env=variables,
                                  stdout=subprocess.PIPE, text=True, check=check).stdout


@functools.cache
def hashes(world, seeds, names):
    """The lines NAME SEED HASH."""
    found = world.run("--hashes", seeds, *names).splitlines()
    assert found
    return found


def difference(left, right, seeds, folder, names=()):
    """Repeats the first run that differs, with traces, and describes it. None if all are equal."""
    lefts, rights = hashes(left, seeds, names), hashes(right, seeds, names)
    if lefts == rights:
        return None
    scenario, seed, *_ = min(set(lefts) ^ set(rights)).split()
    traces = folder / "left.trace", folder / "right.trace"
    for world, trace in zip((left, right), traces):
        world.run("--trace", scenario, seed, trace)
    return (f"{right.program} ({right.environment}) differs in {scenario}, seed {seed}:\n"
            f"{left.run('--diff', *traces, check=False)}"
            f"glasslog sim trace diff {traces[0]} {traces[1]}")


@pytest.fixture
def plain(programs):
    return World(programs["determinism_test"].resolve(), "plain")


@pytest.fixture
def seeds(options):
    return options.count(SEEDS, SOAK_SEEDS)


def test_the_environment_changes_no_hash(plain, seeds, tmp_path):
    if found := difference(plain, World(plain.program, "elsewhere"), seeds, tmp_path):
        pytest.fail(found)


@pytest.mark.timeout(3600)
@pytest.mark.parametrize("environment",
                         ["plain", pytest.param("elsewhere", marks=pytest.mark.manual)])
@pytest.mark.parametrize("name", BUILDS + SOAK_BUILDS)
def test_another_build_has_the_same_hashes(plain, seeds, options, tmp_path, name, environment):
    other = ROOT / "build" / name / "bin/determinism_test"
    if name in SOAK_BUILDS and not options.full and environment == "plain":
        pytest.skip(f"build/{name} is compared only with --tier soak")
    if not os.access(other, os.X_OK):
        pytest.skip(f"build/{name} has no determinism_test")
    if other.resolve() == plain.program:
        pytest.skip(f"build/{name} is the build under test")

    if found := difference(plain, World(other, environment), seeds, tmp_path):
        pytest.fail(found)


@pytest.mark.quick
def test_a_difference_is_named_by_its_first_event(plain, tmp_path):
    found = difference(plain, World(plain.program, "shifted"), 1, tmp_path, ("lessons/power-loss.scenario",))

    assert found, "other seeds have the same hashes"
    for words in ("(shifted) differs in", "equal events, then:", "  left ", "  right "):
        assert words in found

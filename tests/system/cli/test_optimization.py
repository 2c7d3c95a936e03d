"""A build that is not optimized says so wherever its speed could be judged; no other build does.

`./run test --soak` also runs these tests with the build of the demo.
"""
import re

import pytest

pytestmark = pytest.mark.quick

WARNING = re.compile(r"not optimized.*\./run build")


@pytest.fixture
def is_unoptimized(programs):
    cache = (programs.build / "CMakeCache.txt").read_text()
    return "-O0" in re.search(r"^CMAKE_CXX_FLAGS:\w+=(.*)", cache, re.MULTILINE)[1].split()


def test_the_version(terminal, is_unoptimized):
    assert bool(WARNING.search(terminal.stdout("--version"))) == is_unoptimized


def test_the_first_line_of_a_broker(cluster, is_unoptimized):
    first_line = cluster().log().splitlines()[0]

    assert bool(WARNING.search(first_line)) == is_unoptimized


def test_perf(cluster, terminal, is_unoptimized):
    client = terminal.at(cluster().address)
    client("topic create load")

    for line in ("perf produce load -n 10", "perf consume load"):
        assert bool(WARNING.search(client(line))) == is_unoptimized

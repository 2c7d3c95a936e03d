"""Installs the library, and follows docs/how-to/extend-the-simulator.md."""
import re
import shutil

import pytest

from harness.place import ROOT

BURSTS = """cluster brokers 1
topic orders
use bursts orders
expect log-end(orders-0) > 20
end at 5s
"""


@pytest.mark.timeout(600)
def test_an_extension_finds_and_shrinks_a_violation(terminal, programs, tmp_path):
    shutil.copytree(ROOT / "docs/examples/simulator/extension", tmp_path / "my-sim")
    cmake, installed = terminal.of("cmake"), tmp_path / "installed"
    cmake("--install", programs.build, "--prefix", installed,
          "--component", "Development")
    cmake("-S my-sim -B my-sim/build -G Ninja -DCMAKE_EXE_LINKER_FLAGS=-fuse-ld=lld",
          f"-DCMAKE_PREFIX_PATH={installed}")
    cmake("--build my-sim/build")
    my_sim = terminal.of(tmp_path / "my-sim/build/my-sim")

    report = my_sim("sim explore my-sim/thin-isr.scenario --seeds 12", code=1)
    assert "isr-at-least, in " in report
    shrink = re.search(r"^  shrink it: \S*my-sim (.*)", report, re.M).group(1)
    my_sim(f"{shrink} --out small.scenario")
    small = (tmp_path / "small.scenario").read_text()
    assert re.search("^use hold-fetches", small, re.M), "the fault is needed"
    assert not re.search("^use bursts", small, re.M), "the workload is not needed"
    assert "isr-at-least violated" in my_sim("sim run small.scenario", code=1)
    my_sim("sim run my-sim/thin-isr.scenario --check-determinism")

    (tmp_path / "bursts.scenario").write_text(BURSTS)
    my_sim("sim run bursts.scenario")
    shutil.rmtree(installed)


@pytest.mark.quick
def test_an_unknown_extension_is_rejected(terminal, tmp_path):
    (tmp_path / "bursts.scenario").write_text(BURSTS)

    assert "this program has no extension 'bursts'" in terminal("sim run bursts.scenario", code=2)


@pytest.mark.quick
def test_the_citation_has_the_version_of_the_program(terminal):
    version = terminal("--version").split()[1].partition("+")[0]

    assert f"version: {version}" in (ROOT / "CITATION.cff").read_text().splitlines()

"""Runs the commands of README.md, as a reader would paste them."""
import re
import shlex

import pytest

from harness.place import ROOT

pytestmark = pytest.mark.timeout(180)


def commands(first, last, programs):
    """The lines of README.md between two patterns that call one of the programs."""
    section = re.search(f"^{first}.*?^{last}", (ROOT / "README.md").read_text(), re.M | re.S)
    return re.findall(f"^(?:{programs}) .*", section.group(), re.M)


def paste(terminal, line, code=0):
    function = f'glasslog() {{ "{terminal.program}" "$@" {shlex.join(terminal.flags)}; }}'
    return terminal.of("bash")("-o pipefail -c", f"{function}\n{line}", code=code)


@pytest.mark.quick
def test_the_first_steps_write_and_read_a_record(terminal, cluster):
    client = terminal.at(cluster().bootstrap())
    steps = commands("Leave it running", "A program needs", "glasslog|echo")
    assert len(steps) == 3

    outputs = [paste(client, step) for step in steps]

    assert '"value":"hello"' in outputs[-1]
    client("topic delete orders")


def test_a_failing_seed_is_found_shrunk_and_corrected(terminal, tmp_path):
    copy, explore, shrink, run, correct, explore_again = [
        line.replace("/tmp/", f"{tmp_path}/").replace(" docs/", f" {ROOT}/docs/")
        for line in commands("### A failing seed", "## ", "cp|echo|glasslog")][:6]

    paste(terminal, copy)
    assert shrink.partition(" --out ")[0] in paste(terminal, explore, code=1)
    assert "the leader does not have them" in paste(terminal, shrink)
    paste(terminal, run, code=1)
    paste(terminal, correct)
    paste(terminal, explore_again)

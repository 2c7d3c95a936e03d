"""Runs the commands of README.md, as a reader would paste them."""
import re

import pytest

from harness.place import ROOT
from harness.reader import blocks_of

pytestmark = pytest.mark.timeout(300)


@pytest.mark.quick
def test_the_four_doors_open(reader):
    # `./run` builds the programs and starts this test, so the test cannot call it.
    blocks = [block for block in blocks_of("README.md") if not block[1].startswith("./run ")]

    printed = reader.follow(blocks)

    assert {str(number) for number in range(1, 11)} <= set(printed.splitlines())
    assert "the leader does not have them" in printed
    assert "10 runs" in printed
    assert "leads without r1, which was committed" in printed
    assert "Who chooses the new leader?" in printed


@pytest.mark.timeout(700)
def test_the_search_in_the_shop_finds_the_lost_order(reader):
    # The README marks the command as `bash`, because it needs the folder and the client of the tutorial.
    [search] = [text for language, text in blocks_of("README.md") if language == "bash"]
    enter_shop = next(block for block in blocks_of("docs/tutorials/first-guest.md") if block[0] == "sh")

    printed = reader.follow([enter_shop, ("sh", f"{search.rstrip()}  # exit code 1\n")])

    assert "an order is missing in invoices" in printed and "it takes 1 fault" in printed


@pytest.mark.quick
def test_run_has_the_commands_that_the_readme_names(terminal):
    named = set(re.findall(r"\./run (\w+)", (ROOT / "README.md").read_text()))

    usage = terminal.of(ROOT / "run")("--help", code=None)

    assert {"demo", "test"} <= named <= set(re.findall(r"^  (\w+) ", usage, re.M))


@pytest.mark.quick
def test_the_portuguese_readme_has_only_commands_of_the_english_one():
    def lines_of(page):
        return {line for _, text in blocks_of(page) for line in text.splitlines()}

    assert lines_of("LEIAME.md") <= lines_of("README.md")

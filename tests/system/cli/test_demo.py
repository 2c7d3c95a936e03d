"""The steps of `./run demo`, the first command of the README."""
import pytest

from harness.place import ROOT

pytestmark = [pytest.mark.quick, pytest.mark.timeout(300)]


@pytest.fixture
def demo(terminal, programs, monkeypatch):
    monkeypatch.setenv("GLASSLOG_BIN_DIR", str(programs["glasslog"].parent))
    return terminal.of(ROOT / "tests/demo.sh")


def test_the_search_finds_the_planted_mistake(demo):
    demo("search")


# It selects free ports by trying them.
@pytest.mark.serial
def test_no_record_is_lost_when_the_leader_crashes(demo):
    output = demo("cluster")

    assert "none lost, none twice, all in order" in output
    assert "the three replicas are equal" in output

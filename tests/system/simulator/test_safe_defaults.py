"""Each scenario of regressions/defaults shows a loss that only the safe defaults prevent."""
import pytest

from harness.place import ROOT

pytestmark = pytest.mark.quick

SCENARIOS = sorted((ROOT / "scenarios/regressions/defaults").glob("*.scenario"))


@pytest.mark.parametrize("path", SCENARIOS, ids=lambda path: path.stem)
def test_it_holds_with_safe_defaults_and_fails_with_kafkas(glasslog, path, tmp_path):
    with_kafkas = tmp_path / path.name
    with_kafkas.write_text(path.read_text() + "change cluster glasslog.defaults=kafka\n")

    glasslog("sim", "run", path, "--seed", 1, code=0)
    glasslog("sim", "run", with_kafkas, "--seed", 1, code=1)

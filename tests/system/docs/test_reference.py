"""The scenarios in the reference hold, and the page of results agrees with its tables."""
import re
import runpy

import pytest

from harness.place import ROOT

pytestmark = pytest.mark.quick

RESULTS = runpy.run_path(str(ROOT / "tests/results/page.py"))
SCENARIOS = [pytest.param(text, id=f"{page.stem}-{number}")
             for page in sorted((ROOT / "docs/reference").glob("*.md"))
             for number, text in enumerate(
                 re.findall(r"^```scenario\n(.*?)^```", page.read_text(), re.M | re.S), 1)]


@pytest.mark.parametrize("scenario", SCENARIOS)
def test_the_scenario_holds(glasslog, tmp_path, scenario):
    (tmp_path / "example.scenario").write_text(scenario)

    glasslog("sim", "run", tmp_path / "example.scenario")


def test_the_page_of_results_is_current():
    assert RESULTS["PAGE"].read_text() == RESULTS["page"](), "run tests/results/page.py"


@pytest.mark.parametrize(("old", "new", "complaint"), [
    ("# commit:", "# comit:", "the head must have the keys"),
    ("# section: ", "# section: Other ", "the section must be one of"),
    ("\ttier\t", "\t", "the same number of cells")])
def test_a_malformed_table_of_results_is_refused(old, new, complaint):
    text = (ROOT / "tests/results/clients.tsv").read_text()

    with pytest.raises(ValueError, match=complaint):
        RESULTS["parse"]("clients.tsv", text.replace(old, new))

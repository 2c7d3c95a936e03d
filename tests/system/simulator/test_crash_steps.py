"""These scenarios crash a broker at one step of its disk. The number of that step shifts whenever
the broker writes another file, so all steps around it are tried."""
import re

import pytest

from harness.place import ROOT

pytestmark = pytest.mark.timeout(600)

STEP_COUNT = 120
HOLDS, INCONCLUSIVE = 0, 4


@pytest.mark.parametrize("name", ["allowed/storage/crash-while-epochs-are-copied",
                                  "allowed/storage/recovered-at-the-former-start",
                                  "allowed/storage/recovered-below-the-saved-start",
                                  "found/replication/crash-while-sent-back",
                                  "found/storage/recreated-before-crash"])
def test_a_crash_at_any_step_breaks_nothing(glasslog, tmp_path, name):
    text = (ROOT / f"scenarios/regressions/{name}.scenario").read_text()
    assert re.search(r"disk-change \d+", text), "every step would be the same run"
    path, codes = tmp_path / "step.scenario", []

    for step in range(1, STEP_COUNT + 1):
        path.write_text(re.sub(r"disk-change \d+", f"disk-change {step}", text))
        run = glasslog("sim", "run", path, code=None)
        assert run.returncode in (HOLDS, INCONCLUSIVE), f"step {step}: {run.stdout}"
        codes.append(run.returncode)

    assert HOLDS in codes

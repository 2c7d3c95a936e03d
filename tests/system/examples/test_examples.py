"""Each example checks its own results. They download about 2 GB, so only `./run examples` runs
them."""
import os
import subprocess

import pytest

from harness.place import ROOT

pytestmark = [pytest.mark.examples, pytest.mark.serial, pytest.mark.timeout(1800)]

EXAMPLES = ROOT / "docs/examples"
CANNOT_RUN = 77
# Connect and the stack do not get their usual ports, which a cluster of the user may have.
COMMANDS = {
    **{name: f"run {name}" for name in ("streams", "flink", "mirror", "schemas", "revenue",
                                        "sensors", "fraud", "feed", "restaurant", "logs",
                                        "database")},
    "connect": "run connect --port 0",
    "stack": "run stack --port-offset 12000",
    "compose": "stack/compose_test.py",
    **{f"secure_{name}": f"run {name} --secure" for name in ("streams", "flink", "schemas")},
    "secure_connect": "run connect --secure --port 0",
    "secure_stack": "run stack --secure --port-offset 10000",
    "secure_compose": "secure/compose_test.py",
}


@pytest.mark.parametrize("name", COMMANDS)
def test_an_example_passes_its_own_checks(glasslog, name):
    program, *arguments = COMMANDS[name].split()

    done = subprocess.run([EXAMPLES / program, *arguments], stdout=subprocess.PIPE, text=True,
                          stderr=subprocess.STDOUT, env={**os.environ, "GLASSLOG": glasslog.path},
                          check=False)

    print(done.stdout)
    if done.returncode == CANNOT_RUN:
        pytest.skip(done.stdout.strip()[-300:])
    assert done.returncode == 0

"""The edge cases that were recorded from Apache Kafka, repeated by judges.behaviour."""
import json
import subprocess
import sys

import pytest
from judges.behaviour.report import AREAS, EXCEPTIONS, name, problems_of, read_exceptions

from harness import place

# The cases that need a controller's listener; each must be in the report.
AT_CONTROLLER = {("admin", 641), ("wire", 707), ("wire", 708)}
SECONDS = 400


def ask(broker):
    """The report of the judge. It runs as a process, because its state is global."""
    command = [sys.executable, "-B", "-m", "judges.behaviour", broker.address, "--json",
               "--only", ",".join(AREAS)]
    if broker.controller:
        command += ["--controller", broker.controller]
    done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=SECONDS,
                          cwd=place.HERE)
    assert done.returncode in (0, 1) and done.stdout, done.stderr[-800:]
    return json.loads(done.stdout)


@pytest.mark.quick
def test_edge_cases_have_the_responses_of_kafka(cluster, options):
    if options.bootstrap:
        broker = cluster.any_broker()
    else:
        broker = cluster(config={"group.initial.rebalance.delay.ms": 0}, start=False)
        broker.add_controller_listener()
        broker.start()

    report = ask(broker)

    broker.check_alive()
    allowed = read_exceptions(EXCEPTIONS)
    compared = {(case["area"], case["n"]): case for case in report["cases"]
                if case["status"] in ("equal", "different")}
    if broker.controller:
        assert not AT_CONTROLLER - set(compared), "cases were not asked at the controller"
    for key in sorted(set(compared) & set(allowed)):
        print(f"wanted: {name(compared[key])}: {allowed[key]}")
    print(", ".join(f"{count} {state}" for state, count in report["summary"].items()))
    problems = problems_of(report, allowed)
    assert not problems, "differences from Apache Kafka:\n" + "\n".join(problems)
    assert report["summary"]["equal"] > 0

"""A rolling upgrade from an older build, whose files this build must open."""
import os
import subprocess
from pathlib import Path

import pytest
from seams import checks
from seams.audit import audit, check_transactions, wait_for_copies
from seams.loads import SECONDS, Copier, Member, Transactor, Writer
from seams.site import CONFIG, KINDS

pytestmark = [pytest.mark.manual, pytest.mark.timeout(1800)]

TRACED_SCENARIOS_STEP = 8


@pytest.fixture
def nodes(cluster, options):
    """They begin with the older build, and write traces."""
    if not (options.older_bin and options.older_scenarios):
        pytest.skip("it needs --older-bin and --older-scenarios")
    older = cluster(KINDS, CONFIG, start=False)
    older.binary = os.path.abspath(options.older_bin)
    for node in older.nodes:
        node.arguments = ["--trace", str(node.scratch / "older.trace")]
    return older.start()


def run(program, *words):
    return subprocess.run([program, *map(str, words)], capture_output=True, check=False,
                          timeout=SECONDS)


def test_a_rolling_upgrade_keeps_records_directories_and_traces(site, options):
    """The upgrade happens under producers, groups, compaction and an open transaction; two nodes
    are stopped, two killed."""
    for topic in ("orders", "copies"):
        site.create(topic, (1, 2, 4))
    site.create("table", (2, 3, 4), {"cleanup.policy": "compact", "segment.ms": "300"})
    writer = site.start(Writer(site.servers, "writer", "orders", per_second=20))
    table = site.start(Writer(site.servers, "table", "table", is_table=True))
    busy = site.start(Transactor(site.servers, "busy", ["orders"]))
    held = Transactor(site.servers, "held", ["copies"])
    members = [site.start(Member(site.servers, protocol, "orders", protocol=protocol))
               for protocol in ("classic", "consumer")]
    site.start(Copier(site.cluster, "orders", "copies"))
    site.let_work()
    held.begin_with_offset()
    site.cluster.binary = site.binary
    for node in reversed(site.cluster.nodes):
        site.bookmark("orders")
        assert os.path.samefile(f"/proc/{node.process.pid}/exe", options.older_bin), \
            f"node {node.id} does not run the older build"
        if node.id % 2:
            site.kill(node.id)
        else:
            node.stop()
            done = run(site.cluster.binary, "dump", node.data)
            assert done.returncode == 0, f"dump {node.data}: {done.stdout[-500:]}{done.stderr}"
        node.arguments = []
        node.start()
        site.wait_until_in_sync()
        site.let_work()
    site.check_open(held)
    held.end(False)
    site.stop(writer, busy)
    wait_for_copies(site, "orders", "copies")
    wanted = {record.value for record in writer.records + busy.committed}
    site.wait_until(lambda: all(wanted == {r.value for r in one.received} for one in members),
                    "a group has not received exactly the committed records")
    for logs in audit(site, [busy, held], members, ["table"]):
        checks.check_acknowledged(logs["orders"], writer.records)
        check_transactions(logs, [busy], ["orders"])
        checks.check_copies(logs["orders"], logs["copies"])
        checks.check_table(logs["table"], table.records)
    traces = [node.scratch / "older.trace" for node in site.cluster.nodes]
    scenario_count = check_scenarios(site, options, traces)
    for trace in traces:
        check_trace(options.older_bin, site.binary, trace)
    print(f"{len(wanted)} records kept, copied once and delivered; 4 directories and "
          f"{len(traces)} traces open; {scenario_count} scenarios keep their verdicts")


def check_scenarios(site, options, traces):
    """Adds the traces of some runs of the older build to `traces`."""
    paths = sorted(Path(options.older_scenarios).rglob("*.scenario"))
    assert paths, f"{options.older_scenarios} has no scenario"
    for number, path in enumerate(paths):
        words = []
        if number % TRACED_SCENARIOS_STEP == 0:
            traces.append(site.cluster.scratch / f"{number}.trace")
            words = ["--trace", traces[-1]]
        before = run(options.older_bin, "sim", "run", path, *words)
        now = run(site.binary, "sim", "run", path)
        assert before.returncode == now.returncode and now.returncode in (0, 1), (
            f"{path} ends with status {now.returncode}, in the older build with "
            f"{before.returncode}: {now.stdout[-500:]}{now.stderr[-500:]}")
    return len(paths)


def check_trace(older, newer, path):
    """The trace of a killed node can end inside an event."""
    before, now = (run(program, "sim", "trace", "show", path) for program in (older, newer))
    counts = [done.stdout.count(b"\n") for done in (before, now)]
    assert now.returncode == before.returncode and counts[0] == counts[1] > 0, \
        f"{path} has {counts[1]} events, in the older build {counts[0]}: {now.stderr[-500:]}"

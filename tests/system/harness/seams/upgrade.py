"""A rolling upgrade from an older build, whose files this build must open."""
import os
import subprocess
from pathlib import Path

from harness.outcome import Skip, check
from harness.seams import checks
from harness.seams.audit import audit, check_transactions
from harness.seams.loads import SECONDS, Copier, Member, Transactor, Writer
from harness.seams.moves import wait_for_copies

TRACED_SCENARIOS_STEP = 8


def prepare(site):
    """Before the cluster starts."""
    if not (site.options.older_bin and site.options.older_scenarios):
        raise Skip("needs --older-bin and --older-scenarios")
    site.cluster.binary = os.path.abspath(site.options.older_bin)
    for node in site.cluster.nodes:
        node.arguments = ["--trace", str(node.scratch / "older.trace")]


def run(program, *words):
    return subprocess.run([program, *map(str, words)], capture_output=True, check=False,
                          timeout=SECONDS)


def rolling(site):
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
    site.cluster.binary = os.path.abspath(site.options.broker_bin)
    for node in reversed(site.cluster.nodes):
        site.bookmark("orders")
        check(os.path.samefile(f"/proc/{node.process.pid}/exe", site.options.older_bin),
              f"node {node.id} does not run the older build")
        if node.id % 2:
            site.kill(node.id)
        else:
            node.stop()
            done = run(site.cluster.binary, "dump", node.data)
            check(done.returncode == 0, f"dump {node.data}: {done.stdout[-500:]}{done.stderr}")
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
    scenario_count = check_scenarios(site, traces)
    for trace in traces:
        check_trace(site.options, trace)
    return (f"{len(wanted)} records kept, copied once and delivered; 4 directories and "
            f"{len(traces)} traces open; {scenario_count} scenarios keep their verdicts")


def check_scenarios(site, traces):
    """Adds the traces of some runs of the older build to `traces`."""
    paths = sorted(Path(site.options.older_scenarios).rglob("*.scenario"))
    check(paths, f"{site.options.older_scenarios} has no scenario")
    for number, path in enumerate(paths):
        words = []
        if number % TRACED_SCENARIOS_STEP == 0:
            traces.append(site.cluster.scratch / f"{number}.trace")
            words = ["--trace", traces[-1]]
        before = run(site.options.older_bin, "sim", "run", path, *words)
        now = run(site.options.broker_bin, "sim", "run", path)
        check(before.returncode == now.returncode and now.returncode in (0, 1),
              f"{path} ends with status {now.returncode}, in the older build with "
              f"{before.returncode}: {now.stdout[-500:]}{now.stderr[-500:]}")
    return len(paths)


def check_trace(options, path):
    """The trace of a killed node can end inside an event."""
    before, now = (run(program, "sim", "trace", "show", path)
                   for program in (options.older_bin, options.broker_bin))
    counts = [done.stdout.count(b"\n") for done in (before, now)]
    check(now.returncode == before.returncode and counts[0] == counts[1] > 0,
          f"{path} has {counts[1]} events, in the older build {counts[0]}: {now.stderr[-500:]}")

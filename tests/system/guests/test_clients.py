"""Real client libraries as guests. `--only` chooses some of them, and `-s` prints the figures of
tests/results/guests."""
import contextlib
import json
import subprocess

import pytest

from harness.guests import SHOPS, children_cpu_seconds, report_of, shop

pytestmark = pytest.mark.timeout(3600)

TWO_CRASHES = """when printed(billing, "billed") >= 20 within 60s
     crash leader(orders-0) for 2s
after 3s crash billing for 1s
always acked-records-kept
expect printed(billing, "billed") >= 100
end at 40s
"""

# After a failed request, kafkajs 2.2.4 takes its sequence numbers back (src/producer/sendMessages.js), and may send
# the retry to another partition. If the request was stored, a leader must take the next record for a duplicate.
REUSED_SEQUENCE = "acked-records-kept (sequence number reused)"

# Kafka's Java client before 4.4 keeps a connection that a stale address has led to the wrong broker (KIP-1242).
MISDIRECTED = "guest-catches-up (after wrong-host)"

LIBRARY_BUGS = {"kafkajs": {REUSED_SEQUENCE}, "java": {MISDIRECTED}, "kafka-streams": {MISDIRECTED},
                "spring-kafka": {MISDIRECTED}}


@pytest.fixture(params=SHOPS)
def client(request, options):
    if options.only and request.param not in options.only:
        pytest.skip("not in --only")
    return request.param


@contextlib.contextmanager
def busy_core():
    with subprocess.Popen(["sh", "-c", "while :; do :; done"]) as loop:
        try:
            yield
        finally:
            loop.kill()


def test_one_seed_has_one_hash_also_beside_a_busy_core(terminal, options, client):
    scenario = shop(client, orders=100, gap_ms=100) + TWO_CRASHES
    count = options.count(2, 20)
    before = children_cpu_seconds()
    hashes = [report_of(terminal, scenario)["hash"] for _ in range(count // 2)]
    seconds = (children_cpu_seconds() - before) / len(hashes)
    with busy_core():
        hashes += [report_of(terminal, scenario)["hash"] for _ in range(count // 2)]
    print(f"\n{client}: {hashes.count(hashes[0])} of {count} runs have one hash; {seconds:.1f} CPU-s each")
    assert len(set(hashes)) == 1


@pytest.mark.manual
@pytest.mark.parametrize("client", [*SHOPS, "own"], indirect=True)
def test_simulated_seconds_per_cpu_second(terminal, options, client):
    seconds = options.count(600, 3600)
    setup = shop(client, orders=seconds, gap_ms=1000) if client != "own" else """
cluster brokers 3 controllers 1 min.insync.replicas=2
topic orders partitions 2 replicas 3
load till produce orders rate 1/s acks=all
load billing consume orders group billing
"""
    before = children_cpu_seconds()
    report = report_of(terminal, f"""{setup}
chaos from 5s to {seconds}s {{ crash 0.02/s ..5s, cut 0.02/s ..5s }} on brokers
end at {seconds}s
""", code=None)
    used = children_cpu_seconds() - before
    print(f"\n{client}: {report['simulated_ns'] / 1e9 / used:.0f} simulated s per CPU-s; {report['verdict']}")
    assert report["code"] in (0, 4) and report["consumed"] >= seconds


@pytest.mark.manual
@pytest.mark.timeout(0)
def test_the_faults_of_sim_fuzz(terminal, options, client):
    # kafkajs cannot read the lz4, snappy or zstd with which some generated brokers compress all topics.
    settings = "compression.type=producer" if client == "kafkajs" else ""
    (terminal.folder / "shop.scenario").write_text(shop(client, orders=40, gap_ms=150, topic_settings=settings))
    before = children_cpu_seconds()
    summary = json.loads(terminal.stdout(
        "sim fuzz --guests shop.scenario --json --out results --run-seconds 300 --shrink-seconds 0 --seeds",
        f"{options.seed}..{options.seed + options.count(100, 1000) - 1}", code=None))
    failures = {failure["name"]: failure["seeds"] for failure in summary["failures"]}
    print(f"\n{client}: {summary['runs']} runs, {summary['chaos']['injected']['generated']} random faults, "
          f"{children_cpu_seconds() - before:.0f} CPU-s; failures: {failures}")
    assert summary["code"] in (0, 1) and set(failures) <= LIBRARY_BUGS.get(client, set())

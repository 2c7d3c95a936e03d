"""The test suites of librdkafka and kafka-python, unchanged, from their packages.

Tests of transactions, share groups, TLS and SASL are left out, unless --only names them. To find out
whether a failure is the broker's, run the same test with --kafka.
"""
import collections
import os
import re
import shlex
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

import pytest

from harness import place
from harness.tools import CLASSES

CONFIG = {"num.partitions": 4, "offsets.topic.num.partitions": 5}
VERSION = "4.3.0"
TRANSACTION_TESTS = ("0098", "0103", "0129")
# They measure time, or load the machine so much that other tests time out.
SERIAL_TESTS = ("0038", "0041", "0055", "0127")
# A test ends at its first failure. The parts of the two largest run separately:
# (file, the function that calls the parts, their names).
PARTS = {"0081": ("0081-admin.c", "void do_test_apis", r"do_test_([A-Z]\w+)\("),
         "0113": ("0113-cooperative_rebalance.cpp", "int main_", r" ([a-z]_\w+)\(")}
NO_AUTO_CREATION_TESTS = ("0045", "0107", "0111")
TEST_SECONDS = 1800


@pytest.mark.manual
@pytest.mark.timeout(0)
def test_the_suite_of_librdkafka_passes(cluster, options):
    """Full mode, on three nodes; --count tests at a time, each in its own process.
    TEST_CONSUMER_GROUP_PROTOCOL=consumer in the environment selects the new protocol."""
    place.install("librdkafka-suite")
    source = place.node_modules() / "@confluentinc/kafka-javascript/deps/librdkafka"
    logs = place.scratch("librdkafka-logs")
    print(f"  the output of the tests is in {logs}")
    tests = [part for test in options.only or broker_tests(source)
             for part in parts_of(source, test)]
    results = run_scenario(cluster, options, "default", tests, source, logs)
    if tests := [test for test in tests if test in NO_AUTO_CREATION_TESTS]:
        results += run_scenario(cluster, options, "noautocreate", tests, source, logs)
    counts = collections.Counter(results)
    print(f"  {counts.total()} selected: {dict(counts)}")
    assert counts["PASSED"] and not counts["FAILED"], f"{counts['FAILED']} tests failed"


def run_scenario(cluster, options, scenario, tests, source, logs):
    config = {**CONFIG, "offsets.topic.replication.factor": 3,
              "auto.create.topics.enable": str(scenario == "default").lower()}
    nodes = cluster(3, config, is_kafka=options.kafka)
    with ThreadPoolExecutor(options.count(5)) as pool:
        environment = {**librdkafka_environment(nodes.scratch, source, nodes.bootstrap()),
                       "TEST_SCENARIO": scenario}

        def run(test):
            return run_test(source, test, environment, logs / f"{test}-{scenario}.log")

        runs = list(pool.map(run, [test for test in tests if test not in SERIAL_TESTS]))
        runs += [run(test) for test in tests if test in SERIAL_TESTS]
        for node in nodes.nodes:
            node.check_alive()
    nodes.stop_all()
    return sum(runs, [])


def broker_tests(source):
    table = re.findall(r"_TEST\((0\d+)_(\w+),\s*([^,)]+)", (source / "tests/test.c").read_text())
    return sorted({number for number, name, flags in table if "LOCAL" not in flags
                   and "share" not in name and "mock" not in name} - set(TRANSACTION_TESTS))


def parts_of(source, test):
    if test not in PARTS:
        return [test]
    file, caller, pattern = PARTS[test]
    text = (source / "tests" / file).read_text()
    names = re.findall(pattern, text[text.rindex(caller):])
    return [f"{test}:{name}" for name in sorted(set(names))]


def librdkafka_environment(scratch, source, servers):
    (scratch / "test.conf").write_text(f"bootstrap.servers={servers}\n")
    (scratch / "bin").mkdir()
    for tool in ("topics", "acls"):
        script = scratch / "bin" / f"kafka-{tool}.sh"
        script.write_text(f'#!/bin/sh\nexec {shlex.join(place.java_command(CLASSES[tool]))} "$@"\n')
        script.chmod(0o755)
    return {**os.environ, "RDKAFKA_TEST_CONF": str(scratch / "test.conf"), "BROKERS": servers,
            "KAFKA_PATH": str(scratch), "TEST_KAFKA_VERSION": VERSION,
            "LD_LIBRARY_PATH": f"{source}/src:{source}/src-cpp"}


def run_test(source, test, environment, path):
    """`test` is NUMBER or NUMBER:PART. Returns PASSED, SKIPPED or FAILED for each entry."""
    number, _, part = test.partition(":")
    selection = {"TESTS": number, **({"SUBTESTS": f"{part}:"} if part else {})}
    with open(path, "wb") as log:
        status = subprocess.call(["timeout", str(TEST_SECONDS), "./test-runner", "-L", "-p1"],
                                 cwd=source / "tests", env={**environment, **selection},
                                 stdin=subprocess.DEVNULL, stdout=log, stderr=log)
    text = re.sub(r"\x1b\[[\d;]*m", "", path.read_text(errors="replace"))
    rows = re.findall(rf"^\| ({number}\w+) *\| *(PASSED|SKIPPED|FAILED) \|(.*)", text, re.M)
    # Entries without a broker, or for another scenario, are not selected.
    results = {name: (result, rest) for name, result, rest in rows
               if result != "SKIPPED" or re.search(r"\| (?!Filtered)\w", rest)}
    if part and not re.search(rf"{part}:.*PASS", text):
        results = {number: ("SKIPPED", "the part has not run")}
    if status and all(result != "FAILED" for result, _ in results.values()):
        # After most failures the runner aborts, without a summary.
        reason = re.search(r"### Test (.*) at .*###\n(.*)", text)
        results[number] = ("FAILED", ": ".join(reason.groups()) if reason else f"status {status}")
    for name, (result, rest) in results.items():
        print(f"  {name} {part} {result} {rest[:400]}")
    return [result for result, _ in results.values()]


@pytest.mark.manual
@pytest.mark.timeout(0)
def test_the_suite_of_kafka_python_passes(cluster, options, tmp_path):
    place.install("kafka-python-suite")
    selection = " or ".join(options.only or ["not (transaction or sasl or ssl)"])
    nodes = cluster(1, is_kafka=options.kafka, start=False)
    node = nodes.node(1)
    node.id = 0  # the tests assign replicas to it
    nodes.config = {**CONFIG, "offsets.topic.replication.factor": 1,
                      "group.initial.rebalance.delay.ms": 0, "group.min.session.timeout.ms": 1000,
                      "advertised.listeners": f"PLAINTEXT://{nodes.bootstrap()}"}
    nodes.start()
    status = subprocess.call(
        [sys.executable, "-m", "pytest", "test/integration", "-k", selection, "-q", "-ra",
         "--tb=short", "--show-capture=no", "--timeout=120"],
        cwd=place.installed() / "kafka-python",
        env={**os.environ, "KAFKA_URI": f"kafka://{nodes.bootstrap()}",
             "KAFKA_VERSION": VERSION, "KAFKA_ROOT": str(tmp_path)})
    node.check_alive()
    assert status == 0, f"pytest ended with status {status}"

#!/usr/bin/env python3
"""formats_test.py GLASSLOG TRACE: reads what glasslog writes for other programs: the exports of a trace,
scenarios as JSON, and the grammar for editors."""
import collections
import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[4]
PROGRAM, TRACE = sys.argv[1:]


def sim(*arguments):
    return subprocess.run([PROGRAM, "sim", *arguments], check=True, capture_output=True, text=True).stdout


def perfetto_has_each_event_and_a_flow_for_each_delivery(events):
    entries = collections.defaultdict(list)
    for entry in json.loads(sim("trace", "export", "--perfetto", TRACE)):
        entries[entry["ph"]].append(entry)
    assert [entry["name"] for entry in entries["X"]] == [event["kind"] for event in events]
    assert {entry["pid"] for entry in entries["X"]} == {entry["pid"] for entry in entries["M"]}
    assert len(entries["f"]) == sum(event["kind"] == "message_delivered" for event in events) > 0
    for start, finish in zip(entries["s"], entries["f"]):
        assert start["id"] == finish["id"] and start["ts"] <= finish["ts"]


def shiviz_has_valid_vector_clocks(events):
    expression, _, *lines = sim("trace", "export", "--shiviz", TRACE).splitlines()
    pattern = re.compile(expression.replace("(?<", "(?P<"))
    clocks = collections.defaultdict(collections.Counter)
    assert len(lines) == len(events)
    for line in lines:
        host, text, event = pattern.fullmatch(line).group("host", "clock", "event")
        before, clock = clocks[host], collections.Counter(json.loads(text))
        assert clock[host] == before[host] + 1 and clock >= before, line
        assert all(count <= clocks[other][other] for other, count in clock.items() if other != host), line
        assert (clock - before).keys() == {host} or "message_delivered" in event, line
        clocks[host] = clock
    assert len(clocks["b1"]) > 3


def scenarios_survive_json_and_have_colours():
    grammar = json.loads((ROOT / "docs/examples/simulator/scenario.tmLanguage.json").read_text())
    keyword = re.compile(grammar["repository"]["statement"]["match"])
    with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
        for path in sorted(ROOT.glob("scenarios/**/*.scenario")):
            text = sim("print", path)
            Path(file.name).write_text(sim("print", "--json", path))
            assert sim("print", file.name) == text, path
            assert all(keyword.match(line) for line in text.splitlines() if line), path


EVENTS = [json.loads(line) for line in sim("trace", "export", TRACE).splitlines()]
perfetto_has_each_event_and_a_flow_for_each_delivery(EVENTS)
shiviz_has_valid_vector_clocks(EVENTS)
scenarios_survive_json_and_have_colours()

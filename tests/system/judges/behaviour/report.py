"""Which differences in the report of the judge are mistakes of Glasslog."""

from pathlib import Path

from judges.recordings import GOLDEN

# All areas but sasl, which judges.security.logins covers.
AREAS = (
    "produce",
    "idempotence",
    "fetch",
    "list-offsets",
    "metadata",
    "topics",
    "delete-records",
    "wire",
    "controller",
    "configs",
    "admin",
    "fetch-session",
    "find-coordinator",
    "groups-classic",
    "groups-consumer",
    "groups-share",
    "groups-streams",
    "offsets",
    "transactions",
)
EXCEPTIONS = Path(__file__).with_name("exceptions.txt")
# What the judge prints for a newer Kafka than the recorded one. An exception whose reason begins
# with FOLLOWS_NEWER must differ in the same way.
NEWER = GOLDEN / "wire" / "judge_of_kafka_4.4.txt"
FOLLOWS_NEWER = "as in Kafka 4.4"


def problems_of(report, allowed):
    """What of the judge's report may not be. A blocked case was not compared: that counts as a
    difference, or a step that fails would hide every case that builds on it."""
    judged = {
        (c["area"], c["n"]): c for c in report["cases"] if c["status"] in ("different", "blocked")
    }
    problems = [
        f"{name(c)}: "
        + (
            f"blocked: {c['got']}"
            if c["status"] == "blocked"
            else f"expected {c['expected']}; got {c['got']}"
        )
        for key, c in judged.items()
        if key not in allowed
    ]
    newer = NEWER.read_text().splitlines()
    problems += [
        f"{name(c)}: got {c['got']}, which is not in {NEWER.name}"
        for key, c in judged.items()
        if allowed.get(key, "").startswith(FOLLOWS_NEWER)
        and f"{name(c)}: expected {c['expected']}; got {c['got']}" not in newer
    ]
    problems += [
        f"{f['area']}, set-up: {f['step']}: expected to work; got {f['got']}"
        for f in report["setupFailures"]
    ]
    problems += [
        f"{area} {n} is listed in {EXCEPTIONS.name} and does not differ: remove the line"
        for area, n in sorted(set(allowed) - set(judged))
    ]
    return problems


def name(case):
    version = "" if case["version"] is None else f" v{case['version']}"
    again = " (2nd)" if case["nth"] > 1 else ""
    return (
        f'{case["area"]} {case["n"]} {case["api"] or "raw bytes"}{version} "{case["what"]}"{again}'
    )


def read_exceptions(path):
    """{(area, number): reason} from lines `AREA NUMBER reason`."""
    out = {}
    for number, line in enumerate(path.read_text().splitlines(), 1):
        words = line.split(None, 2)
        if not words or words[0].startswith("#"):
            continue
        if len(words) < 3 or not words[1].isdigit() or words[0] not in AREAS:
            raise AssertionError(
                f"{path.name}:{number}: expected AREA NUMBER reason, found {line!r}; "
                f"areas are {', '.join(AREAS)}"
            )
        out[words[0], int(words[1])] = words[2]
    return out

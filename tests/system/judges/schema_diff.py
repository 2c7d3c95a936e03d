"""Compares the output of `glasslog wire schema --json` with the messages of Apache Kafka 4.3.1.

Compared are the order of fields, types, versions, nullability, tags and flexible versions, in the
versions that both have. The names of structs are free, and those of fields are compared without
case and underscores. The exit status is 0 if all are equal, 1 for differences, 2 for invalid input.
"""

import argparse
import gzip
import json
import pathlib
import sys

# A unit test runs this file by its path, so it imports nothing from the package.
REFERENCE = pathlib.Path(__file__).resolve().parents[2] / "golden/definitions/messages.json.gz"
FIRST_OWN_TAG = 10_000  # Kafka skips these tagged fields, which only Glasslog's nodes exchange.


def interval(text, valid):
    """'4-18', '12+', '0', 'none' -> the versions of `valid` it covers, as a frozenset."""
    if text in (None, "", "none"):
        return frozenset()
    low, plus, high = (
        (text[:-1], True, None)
        if text.endswith("+")
        else (*text.partition("-")[:1], False, text.partition("-")[2])
    )
    low = int(low)
    high = max(valid, default=low) if plus else int(high or low)
    return frozenset(v for v in valid if low <= v <= high)


def versions_of(message):
    text = message["validVersions"]
    if text == "none":
        return []
    low, _, high = text.partition("-")
    return list(range(int(low), int(high or low) + 1))


def flatten(fields, commons, valid, path=""):
    """Yield (path, facts) in wire order, structs inlined."""
    for field in fields:
        here = interval(field.get("versions", "0+"), valid)
        if not here or int(field.get("tag") or 0) >= FIRST_OWN_TAG:
            continue
        kind = field["type"]
        depth = kind.count("[]")
        base = kind.replace("[]", "")
        nested = field.get("fields") or commons.get(base)
        name = path + "/" + field["name"].replace("_", "").lower()
        tagged = interval(field.get("taggedVersions"), here)
        yield (
            name,
            {
                "type": "[]" * depth + ("struct" if nested is not None else base),
                "versions": sorted(here),
                "nullable": sorted(interval(field.get("nullableVersions"), here)),
                "tagged": sorted(tagged),
                "tag": field.get("tag") if tagged else None,
            },
        )
        if nested is not None:
            yield from flatten(nested, commons, sorted(here), name)


def facts(message, valid):
    commons = {s["name"]: s["fields"] for s in message.get("commonStructs", [])}
    return list(flatten(message["fields"], commons, valid)), sorted(
        interval(message.get("flexibleVersions"), valid)
    )


def compare(ours, kafka):
    notes, differences = [], []
    ours_valid, kafka_valid = versions_of(ours), versions_of(kafka)
    both = sorted(set(ours_valid) & set(kafka_valid))
    if missing := sorted(set(kafka_valid) - set(ours_valid)):
        notes.append(f"versions not served: {missing}")
    (mine, my_flex), (theirs, their_flex) = facts(ours, both), facts(kafka, both)
    if my_flex != their_flex:
        differences.append(f"flexible versions {my_flex} instead of {their_flex}")

    def tagged(f):
        return bool(f[1]["tagged"]) and f[1]["tagged"] == f[1]["versions"]

    order = [n for n, f in mine if not tagged((n, f))], [n for n, f in theirs if not tagged((n, f))]
    if order[0] != order[1]:
        wrong = next((i for i, (a, b) in enumerate(zip(*order)) if a != b), min(map(len, order)))

        def at(names):
            return names[wrong] if wrong < len(names) else "the end"

        differences.append(f"field {wrong}: {at(order[0])} instead of {at(order[1])}")
    mine, theirs = dict(mine), dict(theirs)
    for name in theirs.keys() - mine.keys():
        differences.append(f"{name}: missing")
    for name in mine.keys() - theirs.keys():
        differences.append(f"{name}: not in Kafka")
    for name in theirs.keys() & mine.keys():
        for key, value in theirs[name].items():
            if str(mine[name][key]) != str(value):
                differences.append(f"{name}: {key} {mine[name][key]} instead of {value}")
    return differences, notes


def main():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("schema")
    parser.add_argument("--only", help="comma-separated message names")
    parser.add_argument("--json", action="store_true")
    args = parser.parse_args()
    try:
        dump = json.load(sys.stdin if args.schema == "-" else open(args.schema))
        ours = {m["name"].lower(): m for m in dump}
    except (OSError, ValueError, KeyError, TypeError) as error:
        print(f"wire-schema-diff: {args.schema}: {error}", file=sys.stderr)
        return 2
    reference = json.loads(gzip.decompress(REFERENCE.read_bytes()))
    wanted = {n.strip().lower() for n in args.only.split(",")} if args.only else None
    report, counts = [], {"equal": 0, "different": 0, "missing": 0}
    for kafka in reference:
        name = kafka["name"].lower()
        if wanted is not None and name not in wanted or kafka["validVersions"] == "none":
            continue
        if name not in ours:
            counts["missing"] += 1
            report.append({"message": kafka["name"], "missing": True})
            continue
        differences, notes = compare(ours[name], kafka)
        counts["different" if differences else "equal"] += 1
        if differences or notes:
            report.append(
                {"message": kafka["name"], "differences": sorted(differences), "notes": notes}
            )
    if args.json:
        print(json.dumps({"counts": counts, "report": report}, indent=1))
    else:
        for entry in report:
            for line in entry.get("differences", []):
                print(f"{entry['message']}: {line}")
            for line in entry.get("notes", []):
                print(f"{entry['message']}: note: {line}")
            if entry.get("missing") and wanted:
                print(f"{entry['message']}: missing")
        print(
            f"{counts['equal']} equal, {counts['different']} different, {counts['missing']} missing"
        )
    return 1 if counts["different"] or (wanted and counts["missing"]) else 0


if __name__ == "__main__":
    sys.exit(main())

"""Asks a broker 810 edge cases, and compares its responses with those of Apache Kafka 4.3.1.

Compared are: whether a response came, the error codes, whether the connection works afterwards,
and the offsets, epochs, states and lengths that Kafka always returns in the same way.

The broker must be a single node whose data may be lost, with the default settings, without an
authorizer, and with group.initial.rebalance.delay.ms=0. The listener of --sasl offers PLAIN and
SCRAM-SHA-256, but not SCRAM-SHA-512. Each case ends as one of these:

  equal           the same as Kafka
  different       another response, no response, or bytes that cannot be decoded
  blocked         an earlier case or step that it needs has failed; -v names it
  not advertised  the broker lacks the API or the version, so nothing was sent
  not judged      Kafka's own response varies, or the listener was not given

The exit status is 0 without differences, 1 after a difference or a failed step, and 2 if the
broker does not respond.
"""

import argparse
import collections
import json
import os
import sys

from judges.behaviour import (
    admin,
    groups,
    judge,
    log,
    shares,
    steps,
    streams,
    topics,
    transactions,
    wire,
)

# The areas that expect no internal topics come first.
AREAS = {
    "fetch": log.area_fetch,
    "fetch-session": log.area_fetch_session,
    "metadata": topics.area_metadata,
    "produce": log.area_produce,
    "idempotence": log.area_idempotence,
    "list-offsets": log.area_list_offsets,
    "delete-records": log.area_delete_records,
    "topics": topics.area_topics,
    "configs": topics.area_configs,
    "find-coordinator": groups.area_find_coordinator,
    "groups-classic": groups.area_groups_classic,
    "offsets": groups.area_offsets,
    "groups-consumer": groups.area_groups_consumer,
    "groups-share": shares.area_groups_share,
    "groups-streams": streams.area_groups_streams,
    "transactions": transactions.area_transactions,
    "admin": admin.area_admin,
    "wire": wire.area_wire,
    "controller": wire.area_controller,
    "sasl": wire.area_sasl,
}
STATUS = ("equal", "different", "blocked", "not advertised", "not judged")


def address(s):
    host, _, port = s.rpartition(":")
    if not host or not port.isdigit():
        raise argparse.ArgumentTypeError(f"HOST:PORT wanted, not '{s}'")
    return host.strip("[]"), int(port)


def area_list(s):
    unknown = [a for a in s.split(",") if a not in AREAS]
    if unknown:
        raise argparse.ArgumentTypeError(
            f"no area {', '.join(unknown)}; there are {', '.join(AREAS)}"
        )
    return s.split(",")


def arguments():
    ap = argparse.ArgumentParser(
        prog="judges.behaviour",
        description=__doc__,
        epilog="areas: " + ", ".join(AREAS),
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    ap.add_argument(
        "broker",
        nargs="?",
        type=address,
        metavar="HOST:PORT",
        help="the broker's PLAINTEXT listener",
    )
    ap.add_argument(
        "--controller",
        type=address,
        metavar="HOST:PORT",
        help="the controller's PLAINTEXT listener; without it its cases are not judged",
    )
    ap.add_argument(
        "--sasl",
        type=address,
        metavar="HOST:PORT",
        help="a SASL_PLAINTEXT listener; without it its cases are not judged",
    )
    ap.add_argument(
        "--login",
        default="admin:admin-secret",
        metavar="USER:PASSWORD",
        help="the PLAIN user of the SASL listener (%(default)s)",
    )
    ap.add_argument(
        "--only", type=area_list, default=list(AREAS), metavar="AREA,...", help="only these areas"
    )
    ap.add_argument(
        "--list", action="store_true", help="print the cases and what Kafka answers, ask nothing"
    )
    ap.add_argument("--json", action="store_true", help="print everything as one JSON object")
    ap.add_argument(
        "--timeout",
        type=float,
        default=10,
        metavar="S",
        help="seconds to wait for an answer that is due (%(default)s)",
    )
    ap.add_argument(
        "--record",
        metavar="OUT.jsonl",
        help="write down every question and answer instead of judging",
    )
    ap.add_argument(
        "-v",
        "--verbose",
        action="store_true",
        help="print every case, and failures of the tool itself",
    )
    args = ap.parse_args()
    if not args.list and not args.broker:
        ap.error("HOST:PORT is missing")
    return args


def name_of(case):
    """How a case is called in the report."""
    version = "" if case["version"] is None else f" v{case['version']}"
    again = " (2nd)" if case["nth"] > 1 else ""
    api = case["api"] or "raw bytes"
    return f'{case["area"]} {case["n"]} {api}{version} "{case["what"]}"{again}'


def show(r, verbose):
    if r["status"] == "different":
        print(f"{name_of(r)}: expected {r['expected']}; got {r['got']}", flush=True)
    elif verbose:
        why = (
            r["got"]
            if r["status"] in ("equal", "blocked")
            else f"{r['expected']} {r['got']}".strip()
        )
        print(f"{name_of(r)}: {r['status']}{', ' if why else ''}{why}", flush=True)


def list_cases(run, only):
    for rows in run.expected.values():
        for row in rows.values():
            if row["area"] in only:
                state = f" [{row['state']}]" if row["state"] else ""
                varies = row.get("varies")
                outcome = f"not judged: {varies}" if varies else judge.text(row)
                print(f"{name_of(row)}{state}: {outcome}")


def start(run, args):
    """Fills in the addresses and what each listener advertises; raises Unusable."""
    run.timeout, run.verbose, run.login = (
        args.timeout,
        args.verbose,
        b"\0" + args.login.replace(":", "\0", 1).encode(),
    )
    for listener, where in (
        ("client", args.broker),
        ("controller", args.controller),
        ("sasl", args.sasl),
    ):
        if where:
            run.addresses[listener] = where
            why = run.learn(listener)
            if why and listener == "client":
                raise judge.Unusable(why)
            if why:
                run.setup_failures.append(
                    {"area": listener, "step": f"the --{listener} listener", "got": why}
                )
    d = steps.ask("which broker is this", "Metadata", (1, 12), {"Topics": []}, ok=None, retry=set())
    run.node = ((d.body or {}).get("Brokers") or [{"NodeId": 1}])[0]["NodeId"]


def main():
    args, run = arguments(), judge.RUN
    run.load()
    if args.list:
        return list_cases(run, args.only)
    if not args.json:
        run.on_result = lambda r: show(r, args.verbose)
    try:
        start(run, args)
    except judge.Unusable as ex:
        print(f"{ex}", file=sys.stderr)
        return 2
    if args.record:
        run.record = open(args.record, "w")
    for area in AREAS:
        if area in args.only:
            steps.run_area(area, AREAS[area])
    counts = collections.Counter(r["status"] for r in run.results)
    summary = ", ".join(f"{counts[s]} {s}" for s in STATUS)
    if args.json:
        print(
            json.dumps(
                {
                    "cases": run.results,
                    "setupFailures": run.setup_failures,
                    "summary": {s: counts[s] for s in STATUS},
                },
                indent=1,
            )
        )
    else:
        for f in run.setup_failures:
            print(f"{f['area']}, set-up: {f['step']}: expected to work; got {f['got']}")
        print(summary)
    return 1 if counts["different"] or run.setup_failures else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(2)
    except BrokenPipeError:
        os._exit(1)

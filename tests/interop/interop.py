#!/usr/bin/env python3
"""Interop tests: unmodified Kafka clients and tools against a broker.

    interop.py TEST --broker-bin build/release/bin/glasslog      starts and stops its own broker
    interop.py TEST --bootstrap 127.0.0.1:9092                   uses a running broker (also Kafka)

Install the clients first: tests/interop/setup.sh. Exit status: 0 passed, 1 failed, 77 cannot run
here (the reason is printed), 2 wrong usage.
"""
import argparse
import os
import subprocess
import sys
import time

from suite import place
from suite.outcome import Failure, Skip, say


def tests():
    """{name: function of a session}; imported late, since the clients may be absent."""
    from suite.cases.clients import (case_admin, case_advertised, case_changes, case_clients,
                                     case_guides, case_hostile, case_hostile_peer, case_judge,
                                     case_suites)
    from suite.cases.cluster import (case_chaos, case_controller, case_digest, case_failover,
                                     case_mixed, case_quorum, case_replica_tools, case_replication)
    from suite.cases.groups import (case_group_chaos, case_group_directory, case_group_size,
                                    case_group_tools, case_groups)
    from suite.cases.queues import (case_dead_letters, case_share_chaos, case_share_session,
                                    case_share_speed, case_share_tools, case_streams_group)
    from suite.cases.storage import (case_compaction, case_directory, case_disk, case_dump,
                                     case_kill9, case_log_dirs, case_restarts, case_storage)
    from suite.cases.tiered import (case_tiered_behaviour, case_tiered_chaos, case_tiered_s3,
                                    case_tiered_speed)
    from suite.cases.transactions import case_chain, case_transactions
    from suite.engines import runner as engines
    from suite.reports import runner as reports
    from suite.seams import pairs
    return {
        "kcat": lambda s: case_clients.run_client(s, "kcat"),
        "confluent": lambda s: case_clients.run_client(s, "confluent"),
        "kafka-python": lambda s: case_clients.run_client(s, "kafka-python"),
        "java": lambda s: case_clients.run_client(s, "java"),
        "console": case_clients.run_console,
        "matrix": case_clients.run_matrix,
        "admin": case_admin.run,
        "judge": case_judge.run,
        "changes": case_changes.run,
        "advertised": case_advertised.run,
        "kill9": case_kill9.run,
        "restarts": case_restarts.run,
        "hostile": case_hostile.run,
        "hostile-peer": case_hostile_peer.run,
        "dump": case_dump.run,
        "directory": case_directory.run,
        "storage": case_storage.run,
        "disk": case_disk.run,
        "log-dirs": case_log_dirs.run,
        "compaction": case_compaction.run,
        "compaction-cost": case_compaction.measure,
        "chaos": case_chaos.run,
        "chaos-cut": lambda s: case_chaos.run(s, ("cut",)),
        "controller": case_controller.run,
        "quorum": case_quorum.run,
        "replication": case_replication.run,
        "replica-tools": case_replica_tools.run,
        "digest": case_digest.run,
        "mixed": case_mixed.run,
        "failover": case_failover.run,
        "groups": case_groups.run,
        "group-tools": case_group_tools.run,
        "group-directory": case_group_directory.run,
        "group-chaos": case_group_chaos.run,
        "group-size": case_group_size.run,
        "share-session": case_share_session.run,
        "dead-letters": case_dead_letters.run,
        "share-tools": case_share_tools.run,
        "share-chaos": case_share_chaos.run,
        "share-speed": case_share_speed.run,
        "streams-group": case_streams_group.run,
        "tiered-behaviour": case_tiered_behaviour.run,
        "tiered-s3": case_tiered_s3.run,
        "tiered-chaos": case_tiered_chaos.run,
        "tiered-speed": case_tiered_speed.run,
        "transactions": case_transactions.run,
        "transaction-directory": case_transactions.run_directory,
        "transaction-client": case_transactions.run_own_client,
        "chain": case_chain.run,
        "seams": pairs.run,
        "engines": engines.run,
        "reports": reports.run,
        "first-steps": case_guides.run_first_steps,
        "own-tests": case_guides.run_own_tests,
        "librdkafka-suite": case_suites.run_librdkafka,
        "kafka-python-suite": case_suites.run_kafka_python,
    }


def parse(arguments):
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("test", choices=sorted(tests()), metavar="TEST",
                        help=" ".join(sorted(tests())))
    parser.add_argument("--broker-bin", metavar="PATH",
                        help="the glasslog program; called as PATH broker --data DIR --listen "
                             "HOST:PORT [--config FILE]")
    parser.add_argument("--bootstrap", metavar="HOST:PORT", help="a running broker")
    parser.add_argument("--full", action="store_true", default="GLASSLOG_FULL" in os.environ,
                        help="run the long form of the test; also set by GLASSLOG_FULL")
    parser.add_argument("--count", type=int, metavar="N",
                        help="number of records, rounds, connections or seconds")
    parser.add_argument("--only", metavar="NAME,...", type=lambda text: text.split(","),
                        help="groups, transactions: these clients; the suites of clients: these "
                             "tests; hostile-peer: these listeners; transaction-client: these "
                             "brokers; seams: these pairs; reports: these probes; engines: "
                             "these jobs; share-tools, tiered-behaviour: these parts; share-speed: "
                             "these brokers")
    parser.add_argument("--older-bin", metavar="PATH",
                        help="seams: the glasslog program from which the cluster is upgraded")
    parser.add_argument("--older-scenarios", metavar="DIR",
                        help="seams: the scenarios of that build")
    parser.add_argument("--faults", metavar="KIND,...",
                        help="chaos, replication: any of kill, pause, cut; cut needs root")
    parser.add_argument("--kafka", action="store_true",
                        help="chaos, failover, replica-tools, group-chaos, group-size, engines, "
                             "reports, share-tools, share-chaos, share-speed, streams-group, "
                             "tiered-behaviour, tiered-speed, the suites of clients: test Apache "
                             "Kafka instead (KAFKA_PEER=DIR: another version)")
    parser.add_argument("--s3", metavar="URL/BUCKET",
                        help="tiered-s3: use this server, with AWS_ACCESS_KEY_ID and "
                             "AWS_SECRET_ACCESS_KEY")
    parser.add_argument("--compare", action="store_true",
                        help="engines: run each job on Apache Kafka, too")
    parser.add_argument("--json", action="store_true",
                        help="chaos, failover: also print the measurements as JSON")
    parser.add_argument("--seed", type=int, default=1, help="seed of random choices (default 1)")
    options = parser.parse_args(arguments)
    if [bool(options.broker_bin), bool(options.bootstrap), options.kafka].count(True) != 1:
        parser.error("give one of --broker-bin, --bootstrap and --kafka")
    return options


def enter_environment():
    """Runs this program again with the Python that has the clients, if it is another one."""
    python = place.venv_python()
    if not python.exists():
        raise Skip(f"{python} does not exist: {place.SETUP_HINT}")
    if os.path.realpath(sys.prefix) != os.path.realpath(python.parent.parent):
        os.execv(python, [str(python), os.path.abspath(sys.argv[0]), *sys.argv[1:]])


def run_test():
    enter_environment()
    options = parse(sys.argv[1:])
    from suite.session import Session
    with Session(options.test, options) as session:
        tests()[options.test](session)
    return options.test


def main(run=run_test):
    """The exit status of `run`, which returns the name of the test that it has run."""
    sys.dont_write_bytecode = True
    try:
        began = time.monotonic()
        name = run()
        say(f"{name}: passed in {time.monotonic() - began:.1f} s")
        return 0
    except Skip as reason:
        say(f"skipped: {reason}")
        return 77
    except Failure as failure:
        say(f"FAILED: {failure}")
        return 1
    except subprocess.TimeoutExpired as slow:
        say(f"FAILED: {' '.join(map(str, slow.cmd))[:300]} did not end within {slow.timeout} s")
        return 1


if __name__ == "__main__":
    sys.exit(main())

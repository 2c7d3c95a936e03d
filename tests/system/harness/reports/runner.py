"""Tries public bug reports about brokers and clients, and prints a table of the outcomes.

A fault of Glasslog fails the test. With --kafka, faults are only printed.
"""
import importlib

from harness.outcome import Failure, Skip, check, say
from harness.reports import clusters
from harness.reports.probe import REPORTS, Site

# The modules of this package that contain probes, in the order of the table.
MODULES = ("brokers", "broker_settings", "clients", "own_client", "ecosystem", "schemas")
# One node, on which timers that probes wait for take a fraction of a second.
CONFIG = {
    "offsets.topic.replication.factor": 1, "offsets.topic.num.partitions": 2,
    "transaction.state.log.replication.factor": 1, "transaction.state.log.min.isr": 1,
    "transaction.state.log.num.partitions": 2, "group.initial.rebalance.delay.ms": 0,
    "group.min.session.timeout.ms": 500, "log.retention.check.interval.ms": 300,
    "log.cleaner.backoff.ms": 300, "log.initial.task.delay.ms": 0,
    "transaction.abort.timed.out.transaction.cleanup.interval.ms": 300}


def chosen(names, package=__package__, modules=MODULES):
    for module in modules:
        importlib.import_module(f"{package}.{module}")
    known = [report.name for report in REPORTS]
    unknown = sorted(set(names or ()) - set(known))
    check(not unknown, f"unknown reports {unknown}; choose from {', '.join(known)}")
    return [report for report in REPORTS if not names or report.name in names]


def outcome(report, site):
    """(whether there is a fault, text for the table)."""
    try:
        seen = report.probe(site)
        site.check_alive()
        return False, seen
    except Skip as reason:
        return False, f"skipped: {reason}"
    except Failure as fault:
        return True, f"**fault**: {fault}"
    except Exception as problem:  # every library has exceptions of its own
        return True, f"**fault**: {type(problem).__name__}: {problem}"


def say_heading(subject):
    say(f"| report | what is tried | {subject} |\n|---|---|---|")


def has_fault(report, site):
    """Tries the report, and prints its row."""
    is_fault, text = outcome(report, site)
    say(f"| [{report.label}]({report.address}) | {report.tried} | {' '.join(text.split())} |")
    return is_fault


def run(session):
    reports, faults = chosen(session.options.only), []
    with clusters.factory(session, CONFIG) as new_cluster, new_cluster() as cluster, \
            session.admin(cluster.bootstrap()) as admin:
        say_heading("Apache Kafka" if cluster.is_kafka else "Glasslog")
        for report in reports:
            if has_fault(report, Site(session, cluster.node(1), admin, report.name, new_cluster)):
                faults.append(report.name)
        check(cluster.is_kafka or not faults, f"faults at --only {','.join(faults)}")

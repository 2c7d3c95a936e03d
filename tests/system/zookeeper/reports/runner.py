"""Tries public bug reports about ZooKeeper and Kafka's ZooKeeper mode, and prints a table.

A fault of Glasslog ends the test. With --apache, faults are only printed. The probes of a module
share its Site, until one of them has a fault and may have left the servers broken.
"""
import sys

from harness.outcome import check
from harness.reports.runner import chosen, has_fault, say_heading

MODULES = ("servers", "brokers")


def run(options):
    reports = chosen(options.only, __package__, MODULES)
    say_heading("Apache" if options.apache else "Glasslog")
    while reports:
        module = reports[0].probe.__module__
        with sys.modules[module].start(options) as site:
            while reports and reports[0].probe.__module__ == module:
                report = reports.pop(0)
                if has_fault(report, site):
                    check(options.apache, f"a fault at --only {report.name}")
                    break

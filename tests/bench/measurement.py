"""The command line of the measurements that start nodes with the harness of the system tests.

They run with build/system/venv/bin/python, which `tests/system/setup.sh --python` installs.
"""
import argparse
import sys
import tempfile
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT / "tests" / "system"))

from harness.factory import ClusterFactory, Options  # noqa: E402
from harness.programs import Programs  # noqa: E402


def main(run, description):
    """Calls run(cluster, options, scratch), with what the fixtures of tests/system would give."""
    parser = argparse.ArgumentParser(description=description,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--build", metavar="DIR", default=ROOT / "build" / "release", help="a build directory")
    add("--full", dest="long", action="store_true", help="run the long form")
    add("--count", type=int, metavar="N", help="number of records, kills, members or megabytes")
    add("--seed", type=int, default=1, help="seed of random choices (default 1)")
    add("--kafka", action="store_true", help="measure Apache Kafka instead")
    add("--only", metavar="NAME,...", type=lambda text: text.split(","),
        help="share_speed: these brokers")
    add("--json", action="store_true", help="failover: also print the results as JSON")
    parser.set_defaults(tier="full", bootstrap=None)
    options = Options(parser.parse_args())
    cluster = ClusterFactory(Programs(options.build), options)
    has_failed = True
    with tempfile.TemporaryDirectory(prefix="glasslog-bench-") as scratch:
        try:
            run(cluster, options, Path(scratch))
            has_failed = False
        except pytest.skip.Exception as reason:
            has_failed = False
            sys.exit(f"cannot measure: {reason}")
        finally:
            cluster.close(has_failed)

"""45 doubtful cases, asked with plain bytes and compared with the answers of Apache ZooKeeper."""
import subprocess
import sys

from harness import place
from harness.outcome import check
from zookeeper.ensemble import Ensemble


def run(options):
    judge = place.facts() / "peers" / "zookeeper" / "ask.py"
    recorded = place.facts() / "golden" / "zookeeper" / "edge-cases.jsonl.gz"
    with Ensemble(options) as ensemble:
        status = subprocess.run(
            [sys.executable, "-B", judge, str(ensemble.first_port), "--against", recorded],
            timeout=600, check=False).returncode
        check(status == 0, "not all cases went as with Apache ZooKeeper")
        for node in ensemble.nodes:
            node.check_alive()

"""A real Prometheus with the files of docs/deploy."""
import json
import re
import shutil
import subprocess
import urllib.parse
from pathlib import Path

import pytest

from harness.ports import free_address
from harness.waiting import eventually
from harness.web import get

DOCS = Path(__file__).resolve().parents[3] / "docs"
RULES = (DOCS / "deploy/alerts.yml").read_text()


class Prometheus:
    """Scrapes `nodes`. Unless is_real_time, each minute in the files lasts a second."""

    def __init__(self, nodes, is_real_time):
        if not shutil.which("prometheus"):
            pytest.skip("it needs the package prometheus")
        self.address, self.minute = free_address(), 60 if is_real_time else 1
        folder = nodes[0].scratch / "prometheus"
        folder.mkdir()
        config = (DOCS / "deploy/prometheus.yml").read_text()
        config = config.replace('["127.0.0.1:9404"]', json.dumps([node.http for node in nodes]))
        (folder / "prometheus.yml").write_text(config if is_real_time else config.replace("15s", "500ms"))
        (folder / "alerts.yml").write_text(RULES if is_real_time else re.sub(r"(\d)m\b", r"\1s", RULES))
        with open(folder / "log", "w") as log:
            self.process = subprocess.Popen(
                ["prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=data",
                 f"--web.listen-address={self.address}"], cwd=folder, stderr=log)
        self.node_count = len(nodes)

    def wait_for_scrapes(self):
        eventually(lambda: len(self.query("glasslog_ready == 1")) == self.node_count, "a node is not scraped")
        return self

    def close(self, _is_kept):
        self.process.kill()
        self.process.wait()

    def query(self, expression):
        answer = get(self.address, "/api/v1/query?" + urllib.parse.urlencode({"query": expression}))
        return json.loads(answer)["data"]["result"]

    def fired(self):
        """The names of all alerts that have fired so far."""
        return {row["metric"]["alertname"] for row in self.query('max_over_time(ALERTS{alertstate="firing"}[1d])')}

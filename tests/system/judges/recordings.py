"""Reads and writes the compressed recordings in tests/golden."""

import gzip
import json
from pathlib import Path

GOLDEN = Path(__file__).resolve().parents[2] / "golden"


def document(name):
    """The content of a .json.gz file; `name` is relative to tests/golden."""
    return json.loads(gzip.decompress((GOLDEN / name).read_bytes()))


def rows(name):
    """The objects of a .jsonl.gz file."""
    return [json.loads(line) for line in gzip.decompress((GOLDEN / name).read_bytes()).splitlines()]


def write_rows(path, objects):
    """Writes a .jsonl.gz file."""
    with gzip.open(path, "wt", encoding="utf-8") as out:
        for one in objects:
            out.write(json.dumps(one, separators=(",", ":"), ensure_ascii=False) + "\n")

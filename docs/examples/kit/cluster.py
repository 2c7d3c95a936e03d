"""A cluster of `glasslog up`, whose nodes an example can kill."""
import json
import os
import shutil
import subprocess
from pathlib import Path

from kit.install import Unavailable
from kit.processes import Failure, free_port

CONTROLLER_DISTANCE = 1000  # from the port of a node's broker to that of its controller


def glasslog():
    """$GLASSLOG, or the program of this source tree, or the one in the PATH."""
    root = Path(__file__).resolve().parents[3]
    built = (root / "build" / preset / "bin/glasslog" for preset in ("release", "demo"))
    program = shutil.which(os.environ.get("GLASSLOG") or next(filter(Path.exists, built), "glasslog"))
    if not program:
        raise Unavailable("found no glasslog: build it with ./run build, or set GLASSLOG to its path")
    return str(Path(program).resolve())


class Cluster:
    """Nodes 1 to `size`. With `program`, the nodes run that instead of Glasslog."""

    def __init__(self, example, name, size=3, port=None, program=None):
        self._example, self._folder = example, example.folder / name
        self.ids = range(1, size + 1)
        port = port or free_port(*(base + i for base in (0, CONTROLLER_DISTANCE) for i in range(size)))
        self.servers = ",".join(f"127.0.0.1:{port + i}" for i in range(size))
        example.start(name, [glasslog(), "up", "--nodes", size, "--port", port, "--data", self._folder,
                             *(["--program", program] if program else [])])
        example.wait("the cluster", lambda: self._record().get("ready"))

    def _record(self):
        try:
            return json.loads((self._folder / "up.json").read_text())
        except FileNotFoundError:
            return {}

    def _order(self, option, node):
        result = subprocess.run([glasslog(), "up", option, str(node), "--data", self._folder],
                                capture_output=True, text=True, check=False)
        if result.returncode != 0:
            raise Failure(f"glasslog up {option} {node}: {result.stderr.strip()}")

    def pids(self):
        return [node["pid"] for node in self._record()["nodes"]]

    def kill(self, node):
        self._order("--kill", node)

    def restart(self, node):
        self._order("--restart", node)

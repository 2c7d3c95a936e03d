"""One Linux network namespace for each node, so that links between nodes can be cut.

Every namespace has one interface, all on one bridge; the test itself is connected to the bridge
and can always reach every node. A link is cut by a wrong hardware address of the neighbour: packets
are lost silently, as by a broken switch, in one direction. Needs root.
"""
import os
import shutil
import subprocess

import pytest

NOWHERE = "02:00:00:00:00:ff"


class Network:
    """Namespaces for `count` nodes, numbered from 1."""

    def __init__(self, count):
        if os.geteuid() != 0 or not shutil.which("ip"):
            pytest.skip("links can be cut by root only, with the command ip (package iproute2)")
        self.count = count
        # Two runs at once must not collide: names and addresses contain the process id.
        self.mark = os.getpid() % 0x4000
        self.prefix = f"10.{200 + self.mark // 256 % 50}.{self.mark % 256}"
        self.bridge = f"glb{self.mark:x}"

    def namespace(self, node):
        return f"gl{self.mark:x}n{node}"

    def address(self, node):
        return f"{self.prefix}.{node}"

    def __enter__(self):
        try:
            self._ip("link", "add", self.bridge, "type", "bridge")
            self._ip("link", "set", self.bridge, "up")
            self._ip("addr", "add", f"{self.prefix}.254/24", "dev", self.bridge)
            for node in range(1, self.count + 1):
                self._add(node)
        except AssertionError as problem:
            self.close()
            pytest.skip(f"no network namespaces here: {problem}")
        return self

    def _outside(self, node):
        """The end of the node's link that belongs to the bridge."""
        return f"glv{self.mark:x}n{node}"

    def _add(self, node):
        name, outside = self.namespace(node), self._outside(node)
        self._ip("netns", "add", name)
        self._ip("link", "add", outside, "type", "veth", "peer", "name", "eth0", "netns", name)
        self._ip("link", "set", outside, "master", self.bridge)
        self._ip("link", "set", outside, "up")
        self._ip("-n", name, "addr", "add", f"{self.address(node)}/24", "dev", "eth0")
        self._ip("-n", name, "link", "set", "eth0", "up")
        self._ip("-n", name, "link", "set", "lo", "up")

    def __exit__(self, *_):
        self.close()

    def close(self):
        for node in range(1, self.count + 1):
            # The link would go with its namespace, but only later, when the next test may already want its name.
            self._ip("link", "del", self._outside(node), is_checked=False)
            self._ip("netns", "del", self.namespace(node), is_checked=False)
        self._ip("link", "del", self.bridge, is_checked=False)

    def inside(self, node, command):
        """`command`, to be run in the node's namespace; the process is the command itself."""
        return ["ip", "netns", "exec", self.namespace(node), *command]

    def cut(self, node):
        """Drops all packets between this node and the others, in both directions."""
        for other in self._others(node):
            for here, there in ((node, other), (other, node)):
                self._ip("-n", self.namespace(here), "neigh", "replace", self.address(there),
                         "lladdr", NOWHERE, "dev", "eth0", "nud", "permanent")

    def mend(self, node):
        for other in self._others(node):
            for here, there in ((node, other), (other, node)):
                self._ip("-n", self.namespace(here), "neigh", "flush", "to", self.address(there),
                         "dev", "eth0", "nud", "all")

    def is_cut(self, node):
        text = self._ip("-n", self.namespace(node), "neigh")
        return text.count(NOWHERE) == self.count - 1

    def _others(self, node):
        return [n for n in range(1, self.count + 1) if n != node]

    def _ip(self, *words, is_checked=True):
        done = subprocess.run(["ip", *words], capture_output=True, text=True, check=False,
                              timeout=20)
        if is_checked and done.returncode != 0:
            raise AssertionError(f"ip {' '.join(words)}: {done.stderr.strip()}")
        return done.stdout

"""What the fixtures `cluster` and `options` return. conftest.py shows their use."""
import contextlib

import pytest

from harness.broker import Broker, RunningBroker
from harness.cluster import Cluster
from harness.zookeeper.brokers import ZooKeeperBrokers
from harness.zookeeper.ensemble import Ensemble


class Options:
    """The options of the command line as attributes; `full` asks for the long form of a test."""

    def __init__(self, given):
        self._given = given
        self.full = given.tier == "soak" or given.long

    def __getattr__(self, name):
        return getattr(self._given, name)

    def count(self, normal, full=None):
        """A number of records or rounds: --count wins, then the long form, then the normal one."""
        return self._given.count or (full if full and self.full else normal)


class ClusterFactory:
    """Starts nodes, and ends all of them in `close`, the last one first."""

    def __init__(self, programs, options):
        self.programs, self.options = programs, options
        self.has_failed = False
        self._stack = contextlib.ExitStack()

    def __call__(self, nodes=None, config=None, *, start=True, kind=None, **more):
        if self.options.bootstrap:
            pytest.skip("it needs processes of its own, so it cannot run with --bootstrap")
        if self.options.kafka and not more.get("is_kafka"):
            pytest.skip("it cannot run on Apache Kafka")
        binary = None if more.get("is_kafka") else self.programs["glasslog"]
        if nodes is None:
            made = (kind or Broker)(binary, config, **more)
        else:
            kinds = ["combined"] * nodes if isinstance(nodes, int) else nodes
            made = (kind or Cluster)(binary, kinds, config, **more)
        self.adopt(made)
        return made.start() if start else made

    def configured(self, config, arguments=()):
        """A node that is not started, with its directory in server.properties instead of a flag.
        It is killed at the end, because its quorum may be gone by then."""
        node = self(config=config, arguments=arguments, start=False)
        node.configure({"log.dirs": node.data, **config})
        self._stack.callback(node.end)
        return node

    def ensemble(self, count=3, config=None, **more):
        """Started ZooKeeper servers: Glasslog's, or Apache's with --apache."""
        if self.options.bootstrap or self.options.kafka:
            pytest.skip("it cannot run with --bootstrap or --kafka; --apache selects ZooKeeper")
        binary = None if self.options.apache else self.programs["glasslog"]
        made = Ensemble(binary, count, config, is_apache=self.options.apache, **more)
        return self.adopt(made).start()

    def on_zookeeper(self, ensemble, config, makers="ours", *, start=True, kind=ZooKeeperBrokers):
        """Three brokers in ZooKeeper mode; `makers` is apache, ours or mixed."""
        made = self.adopt(kind(self.programs["glasslog"], makers, ensemble, config))
        return made.start() if start else made

    def any_broker(self, config=None):
        """The running broker of --bootstrap, or else a new one."""
        if self.options.bootstrap:
            return self.enter(RunningBroker(self.options.bootstrap))
        return self(config=config)

    def adopt(self, servers):
        """Calls `servers.close(is_kept)` at the end of the test."""
        self._stack.callback(lambda: servers.close(self.has_failed))
        return servers

    def enter(self, manager):
        """Enters a context manager, and leaves it at the end of the test as `with` would."""
        entered = manager.__enter__()
        failure = (AssertionError, AssertionError("the test has failed"), None)
        self._stack.callback(
            lambda: manager.__exit__(*(failure if self.has_failed else (None, None, None))))
        return entered

    def close(self, has_failed):
        self.has_failed = has_failed
        self._stack.close()

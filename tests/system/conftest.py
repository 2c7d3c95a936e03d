"""The system tests: real processes of Glasslog, with unmodified clients and tools.

    tests/system/setup.sh --python
    build/system/venv/bin/pytest tests/system [--build DIR] [--tier TIER] [-m SUBJECT] [-k NAME]

The tier `quick` has the tests with that marker. `full`, the default, has all but those marked
`manual` or `examples`, which run when -m names the marker, or in the tier `all`. `soak` is `full`
in the long form. The name of a folder is a marker of its tests. With -s, tests print what they
measure. Give a path as `--build=DIR`, so that pytest does not look for tests in it.

`cluster` starts nodes and ends them with the test. After a failure it prints the ends of their
logs and keeps their files.

    node = cluster()                       one node that formats itself: harness.broker.Broker
    cluster(config={...}, arguments=[...]) with settings, and flags of `glasslog broker`
    cluster(start=False)                   then .format(flags), .launch() or .start()
    cluster.configured(config)             the same, only from its file, and killed at the end
    cluster.any_broker(config)             the same, or the running broker of --bootstrap
    nodes = cluster(3, config)             formatted combined nodes: harness.cluster.Cluster
    cluster(["controller", "broker"], is_kafka=options.kafka, network=..., is_static=True)
    cluster(3, kind=Subclass)              a subclass of Broker or Cluster
    ensemble = cluster.ensemble(3, config) ZooKeeper servers: harness.zookeeper.ensemble.Ensemble
    cluster.on_zookeeper(ensemble, config) three brokers in ZooKeeper mode
    cluster.enter(Network(3))              any other context manager

A node has `address`, `data`, `scratch`, `config_path` and `process`; start(), launch(), stop(),
kill(), pause() and resume(); log() and logged(pattern); and run("topic", "list"), which is
`glasslog` with its address. A Cluster has `nodes`, node(id), bootstrap() and run(...).

    glasslog("doctor", input="", code=0)   runs the command and checks its exit code; .path
    terminal("topic list", code=0)         the same in tmp_path, as a user sees it: harness.terminal
    spawn("consume", "t")                  the same in the background: a Popen with pipes
    reader.follow(blocks_of(page))         pastes the commands of a page: harness.reader
    programs["digest"]                     a path in DIR/bin, or a skip; programs.build is DIR
    options.full, .seed, .kafka, ...       the options below; options.count(normal, full)

harness.waiting.eventually waits for a condition, harness.admins.connect and
harness.clients.connect open clients, and harness.topics creates topics.
"""
import contextlib
import os
import signal
import subprocess
import sys
from pathlib import Path

import pytest

HERE = Path(__file__).resolve().parent
sys.dont_write_bytecode = True
os.environ["LANG"] = "C.UTF-8"  # The programs would answer in the language of the user.
pytest.register_assert_rewrite("harness")

# These imports come after the registration, so that their assertions show values.
from harness.factory import ClusterFactory, Options  # noqa: E402
from harness.programs import Command, Programs  # noqa: E402
from harness.reader import Reader  # noqa: E402
from harness.terminal import Terminal  # noqa: E402
from harness.tiers import Tiers  # noqa: E402
from harness.tools import Tools  # noqa: E402

HAS_FAILED = pytest.StashKey[bool]()


def pytest_addoption(parser):
    add = parser.getgroup("glasslog").addoption
    add("--build", metavar="DIR", help="a build directory; default: build/test, else build/release")
    add("--tier", choices=("quick", "full", "soak", "all"), default="full", help="default: full")
    add("--long", action="store_true", default="GLASSLOG_FULL" in os.environ,
        help="the long form of each test, as in the tier soak; also set by GLASSLOG_FULL")
    add("--count", type=int, metavar="N", help="number of records, rounds, connections or seconds")
    add("--seed", type=int, default=1, help="seed of random choices (default 1)")
    add("--bootstrap", metavar="HOST:PORT", help="test a running broker, where a test can")
    add("--kafka", action="store_true",
        help="test Apache Kafka, where a test can; KAFKA_PEER=DIR names another version")
    add("--apache", action="store_true", help="run ensembles with Apache ZooKeeper")
    add("--faults", metavar="KIND,...", help="any of kill, pause and cut; cut needs root")
    add("--only", metavar="NAME,...", type=lambda text: text.split(","),
        help="these clients of groups, listeners of a hostile peer, or tests of a client's suite")
    add("--s3", metavar="URL/BUCKET",
        help="use this S3 server, with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
    add("--json", action="store_true", help="also print measurements as JSON")
    add("--compare", action="store_true", help="engines: run each job on Apache Kafka, too")
    add("--older-bin", metavar="PATH", help="seams: the glasslog from which a cluster is upgraded")
    add("--older-scenarios", metavar="DIR", help="seams: the scenarios of that build")


def pytest_configure(config):
    # A child inherits that a signal is ignored, as under nohup, but it does not inherit a handler.
    for number in (signal.SIGHUP, signal.SIGINT):
        if signal.getsignal(number) == signal.SIG_IGN:
            signal.signal(number, lambda *_: None)
    for folder in sorted({path.relative_to(HERE).parts[0] for path in HERE.glob("*/**/test_*.py")}):
        config.addinivalue_line("markers", f"{folder}: the tests in the folder {folder}")
    config.pluginmanager.register(Tiers(config))


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item):
    report = yield
    if report.failed:
        for node in item.listchain():
            node.stash[HAS_FAILED] = True
    return report


@pytest.fixture(scope="session", autouse=True)
def state_home_of_tests(tmp_path_factory):
    """Keeps the data of commands that name no directory out of the user's home."""
    os.environ["XDG_STATE_HOME"] = str(tmp_path_factory.mktemp("state"))


@pytest.fixture(scope="session")
def options(pytestconfig):
    """The options of the command line."""
    return Options(pytestconfig.option)


@pytest.fixture(scope="session")
def programs(options):
    """The programs of the build directory."""
    builds = HERE.parent.parent / "build"
    default = builds / ("test" if (builds / "test/bin/glasslog").exists() else "release")
    return Programs(options.build or default)


@pytest.fixture(scope="session")
def glasslog(programs):
    """Runs the glasslog command."""
    return Command(programs["glasslog"])


@pytest.fixture
def terminal(programs, tmp_path):
    """Runs lines of the glasslog command in `tmp_path`, also in the background."""
    opened = Terminal(programs["glasslog"], tmp_path)
    yield opened
    opened.close()


@pytest.fixture
def reader(programs, options, tmp_path):
    """Follows pages of the documentation in `tmp_path`."""
    return Reader(programs, options, tmp_path)


@pytest.fixture
def spawn(glasslog):
    """Starts the glasslog command with pipes for its output, and kills it at the end."""
    with contextlib.ExitStack() as stack:
        def start(*arguments, **more):
            pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True}
            process = stack.enter_context(
                subprocess.Popen([glasslog.path, *map(str, arguments)], **{**pipes, **more}))
            stack.callback(process.kill)
            return process
        yield start


@pytest.fixture
def tools():
    """Apache Kafka's tools, in one Java process."""
    with Tools() as java:
        yield java


def _cluster(request, programs, options):
    factory = ClusterFactory(programs, options)
    yield factory
    factory.close(request.node.stash.get(HAS_FAILED, False))


cluster = pytest.fixture(_cluster, name="cluster")
# The same, for a fixture whose nodes serve all tests of a file because they are slow to start.
module_cluster = pytest.fixture(_cluster, name="module_cluster", scope="module")

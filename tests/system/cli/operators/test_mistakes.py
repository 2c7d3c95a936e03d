"""A node that is configured wrongly ends with the cause and the fix, and changes no file."""
import re
import shutil

import pytest

from harness.operators import (
    CLUSTER,
    IMPATIENT,
    QUORUM,
    SECONDS_MAX,
    copy_of,
    fill,
    formatted,
    new_node,
    times_of_change,
)
from harness.ports import free_address
from harness.terminal import until
from harness.web import get

pytestmark = pytest.mark.timeout(180)

# Each row: the node whose settings and directory are copied, the settings that are changed (None:
# the line is missing), the files that are changed (None: removed), and the cause and the fix in the
# message. Node 1 runs as broker and controller. `member` is its broker 2 after a clean stop, `new`
# is only formatted, and `single` is a cluster by itself with the topic orders.
MISTAKES = [
    # A wrong port.
    ("single", {"listeners": "PLAINTEXT://{client}"}, {}, "address already in use; stop the process"),
    ("single", {"listeners": "PLAINTEXT://192.0.2.1:9092"}, {}, "not have the address; use one of its"),
    ("single", {"listeners": "A://:0,A://:1"}, {}, "two listeners have the name A; give each"),
    ("single", {"listeners": "PLAINTEXT://0.0.0.0:0"}, {}, "as 0.0.0.0:0.*set advertised.listeners=PLAINTEXT://"),
    ("single", {"listeners": "PLAINTEXT://[::]:0"}, {}, "nobody can connect; set advertised.listeners"),
    ("single", {"advertised.listeners": "B://b:1"}, {}, "contains B.*; use the same names"),
    ("member", {QUORUM: "{client}"}, {}, "{client} is a port for clients; set controller.quorum"),
    ("member", {QUORUM: "b:1", "advertised.listeners": "b:1"}, {}, "b:1 is a port for clients; "),
    ("new", {QUORUM: "127.0.0.1:1", **IMPATIENT}, {}, "no controller responds.*:1; start the"),
    ("member", {"advertised.listeners": "{client}"}, {},
     "advertised as {client}, where node 1 responds; correct advertised.listeners"),
    ("new", {"process.roles": "controller", "listeners": "CONTROLLER://127.0.0.1:0",
             "advertised.listeners": "CONTROLLER://{controller}"}, {}, "where node 1 responds; "),
    ("new", {"process.roles": "broker,controller", "listeners": "127.0.0.1:0,CONTROLLER://:0",
             QUORUM: "127.0.0.1:2", **IMPATIENT}, {}, "no controller responds.*:2; start the"),
    # A missing or misspelled line.
    ("member", {"node.id": None}, {}, "node.id is missing; add it"),
    ("member", {"process.roles": None}, {}, "process.roles is missing; set it"),
    ("member", {"controller.listener.names": None}, {}, "; add controller.listener.names="),
    ("member", {QUORUM: None}, {}, "controllers is missing; set controller.quorum"),
    ("member", {QUORUM: None, "process.roles": None}, {}, "with controller 1; start it with its"),
    ("new", {QUORUM: None, "process.roles": None}, {}, "node of a cluster; start it with its"),
    ("single", {"node.ids": 4}, {}, "'node.ids'; did you mean 'node.id'"),
    ("single", {"log.dirs": None, "log.dirz": "d"}, {}, "'log.dirz'; did you mean 'log.dirs'"),
    ("member", {"broker.id": 3}, {}, "broker.id differ; remove one"),
    # Two nodes with one id.
    ("new", {"node.id": 1}, {"meta.properties": ("node.id=2", "node.id=1")},
     "node.id 1 belongs to the controller that runs at {controller}; choose an id"),
    ("new", {"node.id": 1, "process.roles": "controller", "listeners": "CONTROLLER://:0"},
     {"meta.properties": ("node.id=2", "node.id=1")}, "node.id 1 belongs to the controller"),
    # The wrong disk.
    ("new", {"node.id": 3}, {}, "belongs to node 2, but node.id is 3; use another directory"),
    ("member", {}, {"meta.properties": (CLUSTER, "other")},
     f"formatted for cluster other, but .*; correct .* --cluster-id {CLUSTER}"),
    ("member", {"log.dirs": "{data}/unmounted"}, {}, "not formatted; correct log.dirs"),
    ("single", {"log.dirs": "{data}/orders-0"}, {}, "contains other files.*; choose another"),
    ("single", {"log.dirs": "{data}/meta.properties"}, {}, "is a file, not a directory; choose"),
    ("single", {}, {"meta.properties": None}, "no meta.properties; restore that file"),
    ("single", {}, {"__cluster_metadata-0": None}, "orders-0, but no metadata log; move the"),
    ("single", {}, {"meta.properties": ("cluster.id", "#")}, "cluster.id is missing; restore"),
    # Old files, and ZooKeeper.
    ("single", {}, {"meta.properties": ("directory.id", "#")}, "no directory.id; restore that"),
    ("single", {}, {"meta.properties": ("version=1", "version=0\nbroker.id=1"), ".lock": None},
     "a cluster with ZooKeeper; first migrate"),
    ("single", {"zookeeper.connect": "zoo:2181"}, {}, "a KRaft cluster; remove zookeeper.connect"),
    ("member", {"zookeeper.connect": "zoo:2181"}, {}, "process.roles is for KRaft; remove one"),
    ("single", {"zookeeper.conect": "zoo:2181"}, {}, "did you mean 'zookeeper.connect'"),
    # Protection that is not implemented.
    ("single", {"principal.builder.class": "Own"}, {}, "class is not supported, so .*; remove the setting, and "),
    ("single", {"cordoned.log.dirs": "/nowhere"}, {}, "/nowhere is not among log.dirs; spell it"),
    ("single", {"authorizer.class.name": "Own"}, {}, "is not supported; use .*StandardAuthorizer"),
    *[("single", {key: "User:a"}, {}, f"{key} would be ignored")
      for key in ["super.users", "authorizer.class"]],
    ("single", {"max.connections.per.ip.overrides": "b:1"}, {}, "host names are not resolved"),
    *[("single", {key: 5}, {}, f"'{key}' is probably misspelled, and would be ignored")
      for key in ["authoriser.class.name", "AUTHORIZER_CLASS_NAME", "max.conection.creation.rates",
                  "listener.name.a.max.connection"]],
]


def settings_of_broker(controller):
    return {"node.id": 2, "process.roles": "broker", QUORUM: controller,
            "controller.listener.names": "CONTROLLER"}


def first_node(cluster):
    controller = free_address()
    settings = {**settings_of_broker(controller), "node.id": 1,
                "process.roles": "broker,controller",
                "listeners": f"127.0.0.1:0,CONTROLLER://{controller}"}
    node = formatted(cluster, settings, "--standalone", "--add-scram",
                     "SCRAM-SHA-256=[name=a,password=b]")
    node.controller = controller
    return node


@pytest.fixture
def first(cluster):
    """Node 1, which is formatted as the only controller, and not started."""
    return first_node(cluster)


@pytest.fixture(scope="module")
def originals(module_cluster):
    """The nodes that MISTAKES names, and node 1, which runs."""
    first = first_node(module_cluster).start()
    new = formatted(module_cluster, settings_of_broker(first.controller))
    single = new_node(module_cluster, {}).start()
    fill(single, "orders")
    return {"first": first, "new": new, "single": single.stop(),
            "member": copy_of(module_cluster, new, {}).start().stop()}


def expect_failure(glasslog, node, sentence):
    done = glasslog("broker", "--config", node.config_path, code=None, timeout=SECONDS_MAX)
    assert done.returncode in (1, 2)
    assert re.search(sentence, done.stderr.splitlines()[-1])


@pytest.mark.parametrize("original, settings, files, sentence", MISTAKES,
                         ids=[row[-1] for row in MISTAKES])
@pytest.mark.quick
def test_a_mistake_ends_with_its_cause_and_fix_and_changes_no_file(
        cluster, glasslog, originals, original, settings, files, sentence):
    node = copy_of(cluster, originals[original], files)
    names = {"client": originals["first"].address, "controller": originals["first"].controller,
             "data": node.data}
    node.configure({key: value.format(**names) if isinstance(value, str) else value
                    for key, value in settings.items()})
    before = times_of_change(node.data)

    expect_failure(glasslog, node, sentence.format(**names))

    assert times_of_change(node.data) == before


def test_a_second_broker_with_one_id_or_directory_changes_no_file(cluster, first):
    first.start()
    running = formatted(cluster, settings_of_broker(first.controller)).start().stop()
    twin, copy = formatted(cluster,
                           settings_of_broker(first.controller)), copy_of(cluster, running, {})
    renamed = copy_of(cluster, running, {"meta.properties": ("node.id=2", "node.id=3")})
    renamed.configure({"node.id": 3})
    running.start()
    same_id = "another broker with node.id 2 is running; stop it, or format"
    sentences = {twin: same_id, copy: same_id, renamed: "broker 2 runs with a copy .*; format"}
    before = {node: times_of_change(node.data) for node in sentences}

    for node in sentences:
        node.launch()

    for node, sentence in sentences.items():
        node.logged(sentence)
        assert node.process.wait(SECONDS_MAX) == 1
        assert times_of_change(node.data) == before[node]


@pytest.mark.quick
def test_a_port_for_clients_is_not_added_as_a_voter(cluster, first):
    first.start()
    new = formatted(cluster, settings_of_broker(first.controller)).start()

    added = first.run("quorum", "add", 2, "--directory-id", CLUSTER, "--endpoint",
                           new.address, code=1)

    assert re.search(f"request votes from .*{new.address}\n.*port for clients", added.stderr)


def test_a_broker_with_a_dead_address_needs_a_controller_of_its_log(cluster, glasslog, first):
    first.start()
    node = formatted(cluster, settings_of_broker(first.controller)).start().stop()
    node.configure({QUORUM: "127.0.0.1:1"})
    node.start().stop()
    first.stop()
    node.configure(IMPATIENT)
    before = times_of_change(node.data)

    expect_failure(glasslog, node, "no controller responds.*:1; start the")

    assert times_of_change(node.data) == before


@pytest.mark.quick
def test_a_first_voter_without_its_settings_changes_no_file(cluster, glasslog, first):
    voters = f"1@{first.controller}:{CLUSTER},2@127.0.0.1:1:a{CLUSTER[1:]}"
    node = formatted(cluster, first.config, "--initial-controllers", voters)
    node.config = {"listeners": "127.0.0.1:0", "log.dirs": node.data}
    node.configure(IMPATIENT)
    before = times_of_change(node.data)

    expect_failure(glasslog, node, "quorum with controller 2; start it with its")

    assert times_of_change(node.data) == before


@pytest.mark.quick
def test_a_new_broker_waits_for_its_controller(cluster, first):
    node = formatted(cluster, settings_of_broker(first.controller))
    node.launch().logged("waiting: no controller responds")
    node.stop().launch().logged("waiting: no controller responds")

    first.start()

    node.logged("listening on")


@pytest.mark.quick
def test_the_waiting_fetch_of_a_follower_uses_no_memory_for_requests(cluster, first):
    metrics = free_address()
    first.start()
    follower = formatted(cluster, settings_of_broker(first.controller))
    follower.arguments = ["--metrics", metrics]
    follower.start()
    first.run("topic", "create", "t", "--replica-assignment", "2:1")
    first.run("produce", "t", input="a\n")

    def is_unused():
        return "request_memory_bytes 0\n" in get(metrics, "/metrics")

    until(lambda: all(is_unused() for _ in range(10)), lambda: "memory stays in use")


@pytest.mark.quick
def test_a_directory_with_foreign_files_is_not_formatted(cluster, glasslog, first):
    node = new_node(cluster, settings_of_broker(first.controller))
    (node.data / "lost+found").mkdir(parents=True)
    (node.data / "backup-2024").mkdir()
    (node.data / "backup-2024/db.sql").touch()
    before = set(node.data.rglob("*"))

    for command in ["broker"], ["doctor"], ["storage", "format", "-t", CLUSTER]:
        done = glasslog(*command, "--config", node.config_path, code=None)
        assert done.returncode != 0
        assert "other files, such as backup-2024" in done.stdout + done.stderr

    assert set(node.data.rglob("*")) == before
    shutil.rmtree(node.data / "backup-2024")
    for path in node.format("-t", CLUSTER).data.glob("meta.properties*"):
        path.unlink()  # as after an interrupted format
    node.format("-t", CLUSTER)


@pytest.mark.quick
def test_only_the_owner_can_read_credentials(first):
    first.start().stop()

    modes = {path.stat().st_mode & 0o777 for path in times_of_change(first.data)
             if path.name != ".lock"}

    assert modes == {0o600, 0o700}

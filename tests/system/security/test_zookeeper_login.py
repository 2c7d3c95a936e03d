"""Brokers log in at ZooKeeper, and then protect their znodes."""
import os

import pytest

from harness.ports import free_address
from harness.secured import write
from harness.zookeeper.client import BAD_VERSION, Client, get_children, set_data
from harness.zookeeper.zookeeper_server import JAAS, Server

pytestmark = [pytest.mark.quick, pytest.mark.timeout(300)]

CLIENT = 'Client {{ org.apache.zookeeper.server.auth.DigestLoginModule required username="bob" password="{}"; }};'
AUTHORIZER = {"authorizer.class.name": "kafka.security.authorizer.AclAuthorizer",
              "allow.everyone.if.no.acl.found": "true"}
ADD_ACL = "acl add --user ana --operation All --topic payroll"


def login(terminal, password="bobs-word", more=""):
    path = write(terminal.folder / f"{password}.jaas", CLIENT.format(password))
    return {**os.environ, "KAFKA_OPTS": f"-Djava.security.auth.login.config={path} {more}"}


def server_with_user(cluster, terminal, config=""):
    path = write(terminal.folder / "server.jaas", JAAS)
    return cluster(kind=Server, config=f"java.security.auth.login.config={path}\n{config}")


def started(broker, environment):
    broker.launch(environment).logged("listening on")
    return broker


def open_znodes(server, root):
    """The znodes of the cluster that an anonymous client may change. The ACL is checked before the version."""
    client = Client().connect(server.address)
    found, paths = [], [root or "/"]
    while paths:
        path = paths.pop()
        if client.call(set_data(path, "", version=999)).error == BAD_VERSION:
            found.append(path.removeprefix(root))
        names, _ = client.call(get_children(path)).result or ([], None)
        paths += [f"{path.rstrip('/')}/{name}" for name in names if name != "zookeeper"]
    client.disconnect()
    return found


@pytest.mark.parametrize("chroot", ["", "/apps/kafka"])
@pytest.mark.parametrize("has_run_before", [False, True])
def test_a_stranger_can_neither_read_passwords_nor_change_acls(cluster, terminal, chroot, has_run_before):
    server = server_with_user(cluster, terminal)
    broker = cluster.configured({**AUTHORIZER, "zookeeper.connect": server.address + chroot})
    started(broker, None if has_run_before else login(terminal))
    admin = terminal.at(broker.address)
    admin("topic create orders")
    admin("user add ana --password tulip")
    admin(ADD_ACL)
    if has_run_before:
        assert "salt=" in server.zk("get", f"{chroot}/config/users/ana")
        started(broker.stop(), login(terminal))

    assert open_znodes(server, chroot) == ["/consumers"]
    assert "NoAuth" in server.zk("get", f"{chroot}/config/users/ana", code=1)
    assert "NoAuth" in server.zk("set", f"{chroot}/kafka-acl/Topic/payroll", "", code=1)
    assert "NoAuth" in server.zk("delete", f"{chroot}/kafka-acl-extended-changes", code=1)
    admin("produce orders", input="x\n")
    admin("topic delete orders")


def test_our_commands_use_the_login(cluster, terminal):
    server = server_with_user(cluster, terminal, "sessionRequireClientSASLAuth=true")
    bob = login(terminal)
    terminal(f"user add ana --password tulip --zookeeper {server.address}", env=bob)
    broker = started(cluster.configured({"zookeeper.connect": server.address}), bob)

    terminal(f"user add eva --password tulip --zookeeper {server.address}", env=bob)
    terminal(f"kafka-topics --create --topic orders --zookeeper {server.address}", env=bob)

    assert "salt=" in terminal(f"zk get /config/users/eva --server {server.address}", env=bob)
    assert "ana" in terminal.at(broker.address).soon("eva", "user list")
    assert "section Client" in server.zk("ls", "/", code=1)
    assert "invalid user name or password" in terminal(f"zk ls / --server {server.address}",
                                                       env=login(terminal, "wrong"), code=1)


def test_a_user_that_is_added_before_the_first_start_is_protected(cluster, terminal):
    server = server_with_user(cluster, terminal)

    terminal(f"user add ana --password tulip --zookeeper {server.address}", env=login(terminal))

    assert "NoAuth" in server.zk("get", "/config/users/ana", code=1)


def test_the_broker_logs_in_again_after_a_restart_of_the_server(cluster, terminal):
    server = server_with_user(cluster, terminal)
    broker = started(cluster.configured({"zookeeper.connect": server.address}), login(terminal))

    server.stop().start()

    terminal.at(broker.address).soon("orders", "topic create orders --if-not-exists", code=None)
    assert open_znodes(server, "") == ["/consumers"]


def test_znodes_stay_open_if_that_is_written(cluster, terminal):
    server = server_with_user(cluster, terminal)

    started(cluster.configured({"zookeeper.connect": server.address, "zookeeper.set.acl": "false"}), login(terminal))

    assert "/config/users" in open_znodes(server, "")


def test_a_broker_does_not_start_without_the_login_that_it_was_given(cluster, terminal):
    def refusal(server, environment, code=1, **more):
        broker = cluster.configured({"zookeeper.connect": server.address, "broker.id": 1, **more})
        assert broker.launch(environment).process.wait(90) == code
        return broker.log()
    server = server_with_user(cluster, terminal)

    assert "invalid user name or password" in refusal(server, login(terminal, "wrong"))
    assert "no users for SASL" in refusal(cluster(kind=Server), login(terminal))
    assert "needs a login" in refusal(server, login(terminal, more="-Dzookeeper.sasl.client=false"), 2,
                                      **{"zookeeper.set.acl": "true"})


def test_the_variables_of_bitnami_give_the_login(cluster, terminal):
    server = server_with_user(cluster, terminal)
    address = free_address()

    container = terminal.of("env").start(
        f"TMPDIR={terminal.folder} KAFKA_CFG_LOG_DIRS=data KAFKA_CFG_ZOOKEEPER_CONNECT={server.address} "
        f"KAFKA_CFG_LISTENERS=PLAINTEXT://{address} KAFKA_CFG_ADVERTISED_LISTENERS=PLAINTEXT://{address} "
        "KAFKA_ZOOKEEPER_PROTOCOL=SASL KAFKA_ZOOKEEPER_USER=bob KAFKA_ZOOKEEPER_PASSWORD=bobs-word",
        terminal.program, "container")

    container.wait_for("listening on")
    assert open_znodes(server, "") == ["/consumers"]

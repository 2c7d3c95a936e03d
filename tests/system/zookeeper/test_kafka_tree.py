"""Repeats the life of a recorded cluster of Kafka 3.9.1, and compares the znodes at its end with
tests/golden/zookeeper/kafka-tree.jsonl: paths, data, versions, ACLs, and which are ephemeral."""
import json
import re
import signal

import pytest

from harness import place
from harness.logs import quiet_log
from harness.ports import free_port
from harness.protocol import questions
from harness.tools import Tools
from harness.zookeeper.brokers import WAIT_SECONDS, ZooKeeperBrokers

pytestmark = [pytest.mark.manual, pytest.mark.timeout(1800)]

RECORDED = place.ROOT / "tests" / "golden" / "zookeeper" / "kafka-tree.jsonl"
CLICKS, PAYMENTS, DELETED = "cliques_do_site", "transacoes_concluidas", "apagar"
OFFSETS = "/brokers/topics/__consumer_offsets"
INIT_PRODUCER_ID = 22
CONFIG = {"listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,REPL:PLAINTEXT",
          "inter.broker.listener.name": "REPL", "auto.leader.rebalance.enable": "false",
          "offsets.topic.num.partitions": 5, "offsets.topic.replication.factor": 3,
          "group.initial.rebalance.delay.ms": 0, "zookeeper.connection.timeout.ms": 120000}
# Glasslog's brokers have neither an authorizer nor delegation tokens.
SECURITY = {"authorizer.class.name": "kafka.security.authorizer.AclAuthorizer",
            "super.users": "User:ANONYMOUS", "delegation.token.secret.key": "secret"}
SECURITY_PATHS = ("/kafka-acl", "/delegation_token")
# A broker that is paused keeps its session, while that of the killed one expires.
LONG_SESSION_MS, SHORT_SESSION_MS = 40000, 6000
# Ids, times, ports and salts, in the text of a znode.
VARYING = re.compile(r'(?<="id":")[^"]+|(?<="topic_id":")[^"]+|(?<="timestamp":")\d+'
                     r'|(?<="port":)\d+|(?<=127\.0\.0\.1:)\d+|(?<=salt=)[^,]+|(?<=_key=)[^,]+')


class Life(ZooKeeperBrokers):
    """The recorded operations, in their order. The brokers start one by one."""

    def __init__(self, binary, makers, ensemble, config):
        self.has_security = makers == "apache"
        super().__init__(binary, makers, ensemble,
                         {**config, **(SECURITY if self.has_security else {})}, first_id=0)
        self.tools = None

    def start_node(self, number, session_ms=LONG_SESSION_MS):
        node = self.node(number)
        node.configure({"broker.rack": f"r{number}", "zookeeper.session.timeout.ms": session_ms,
                        "listeners": f"PLAINTEXT://{node.broker},REPL://127.0.0.1:{free_port()}"})
        node.start()
        self.wait_until_calm()

    def tool(self, name, *arguments):
        self.tools.run(name, "--bootstrap-server", self.running()[0].broker, *arguments)

    def alter(self, setting, *entity):
        self.tool("configs", "--alter", "--add-config", setting, *entity)

    def create_topics(self):
        self.start_node(0, SHORT_SESSION_MS)
        self.create_topic(CLICKS, [[0], [0]])
        self.start_node(1)
        self.start_node(2)
        self.tool("topics", "--create", "--topic", PAYMENTS, "--config", "retention.ms=3600000",
                  "--replica-assignment", "1:2:0,2:0:1,0:1:2")
        self.wait_until_in_sync(PAYMENTS)

    def produce_and_consume(self):
        import confluent_kafka
        with self.node(2).ask() as connection:  # the znode names the broker that asked for ids
            request = questions.varint(0) + bytes(5)
            self.wait("a producer id",
                      lambda: connection.ask(INIT_PRODUCER_ID, 2, request).take("ih")[1] == 0)
        producer = confluent_kafka.Producer({"bootstrap.servers": self.bootstrap(), "acks": "all"},
                                            logger=quiet_log())
        for partition in range(3):
            producer.produce(PAYMENTS, b"paid", partition=partition)
        producer.flush(WAIT_SECONDS)
        self.tool("console-consumer", "--topic", PAYMENTS, "--group", "readers",
                  "--from-beginning", "--max-messages", 3)

    def configure_entities(self):
        self.alter("retention.ms=60000", "--topic", CLICKS)
        self.alter("log.cleaner.threads=2", "--broker", 1)
        self.alter("log.cleaner.threads=2", "--broker-defaults")
        self.alter("producer_byte_rate=1000", "--user", "alice", "--client-defaults")
        self.alter("SCRAM-SHA-256=[iterations=4096,password=secret]", "--user", "alice")
        self.alter("connection_creation_rate=5", "--ip", "10.0.0.1")
        if self.has_security:
            allow = ("--add", "--allow-principal", "User:alice", "--operation", "Read", "--topic")
            self.tool("acls", *allow, CLICKS)
            self.tool("acls", *allow, "cli", "--resource-pattern-type", "prefixed")

    def reassign_and_delete(self):
        plan = self.scratch / "reassignment.json"
        plan.write_text(json.dumps(
            {"version": 1, "partitions": [{"topic": CLICKS, "partition": 0, "replicas": [1, 2]}]}))
        self.tool("reassign-partitions", "--execute", "--reassignment-json-file", plan)
        self.wait("the reassignment",
                  lambda: self.read(f"/brokers/topics/{CLICKS}")["partitions"]["0"] == [1, 2])
        self.create_topic(DELETED, [[1, 2]])
        self.tool("topics", "--delete", "--topic", DELETED)
        self.wait("the deletion", lambda: not self.zookeeper.get_children("/admin/delete_topics"))

    def replace_controller(self, by_signal, winner, loser):
        """Ends the controller, and starts it again. Two brokers race for its znode; the one that
        lost in the recording is paused until the other has won."""
        old = self.controller()
        self.node(loser).pause()
        old.process.send_signal(by_signal)
        self.wait(f"broker {winner} to be elected", lambda: self.controller() is self.node(winner))
        self.node(loser).resume()
        old.process.wait(WAIT_SECONDS)
        self.wait_until_calm()
        self.wait(f"broker {old.id} to leave the ISRs",
                  lambda: all(old.id not in row[4] for row in self.topic(PAYMENTS)))
        self.start_node(old.id)
        for name in (CLICKS, PAYMENTS, "__consumer_offsets"):
            self.wait_until_in_sync(name)

    def live(self, tools):
        self.tools = tools
        self.create_topics()
        self.produce_and_consume()
        self.configure_entities()
        self.reassign_and_delete()
        self.replace_controller(signal.SIGKILL, winner=2, loser=1)
        self.tool("leader-election", "--election-type", "preferred", "--all-topic-partitions")
        self.replace_controller(signal.SIGTERM, winner=1, loser=0)

    def znodes(self, path="/"):
        """The subtree, in the form of the recording."""
        data, stat = self.zookeeper.get(path)
        rules, _ = self.zookeeper.get_acls(path)
        acl = [f"{rule.id.scheme}:{rule.id.id}:{rule.perms}" for rule in rules]
        yield {"path": path, "data": None if data is None else data.decode(),
               "stat": stat._asdict(), "acl": acl}
        for child in self.zookeeper.get_children(path):
            yield from self.znodes(f"{path.rstrip('/')}/{child}")


def comparable(znode, has_security):
    """What must be equal in every run."""
    path, data, stat = znode["path"], znode["data"], znode["stat"]
    if data and data.startswith("{"):
        data = json.loads(VARYING.sub("0", data))
        data.pop("previous_epoch", None)  # only Glasslog's brokers show how they have stopped
        data.pop("glasslog_directories", None)
    kept = {"data": data, "acl": znode["acl"], "is_ephemeral": bool(stat["ephemeralOwner"]),
            **{name: stat[name] for name in ("version", "cversion", "aversion")}}
    # The broker assigns the replicas of this topic at random, and its leaders follow from them.
    if path == OFFSETS:
        data["partitions"] = {index: sorted(row) for index, row in data["partitions"].items()}
    elif path.startswith(OFFSETS) and path.endswith("/state"):
        data.update(leader=None, leader_epoch=None, isr=sorted(data["isr"]))
        del kept["version"]
    elif path == "/zookeeper/config":  # the recording had one server
        del kept["data"], kept["version"]
    elif path == "/" and not has_security:
        del kept["cversion"]
    return kept


@pytest.mark.parametrize("makers", ["apache", "ours"])
def test_znodes_equal_those_of_the_recorded_cluster(cluster, makers):
    life = cluster.on_zookeeper(cluster.ensemble(), CONFIG, makers, start=False, kind=Life)
    life.live(cluster.enter(Tools()))

    def by_path(znodes):
        return {one["path"]: comparable(one, life.has_security) for one in znodes}
    found = by_path(life.znodes())
    recorded = by_path(map(json.loads, RECORDED.read_text().splitlines()))
    expected = {path: znode for path, znode in recorded.items()
                if life.has_security or not path.startswith(SECURITY_PATHS)}
    wrong = [f"{path}\n  recorded {expected.get(path)}\n  found    {found.get(path)}"
             for path in sorted({*found, *expected}) if found.get(path) != expected.get(path)]
    assert not wrong, f"{len(wrong)} znodes differ:\n" + "\n".join(wrong)
    print(
        f"{len(expected)} znodes are equal; {len(recorded) - len(expected)} of ACLs and delegation "
        "tokens were left out")

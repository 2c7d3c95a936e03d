"""What a cluster does where nobody has written a setting, and where somebody has."""
import re
import shutil

import pytest

from harness.waiting import eventually

SMALL = {"offsets.topic.num.partitions": 2, "transaction.state.log.num.partitions": 2,
         "group.initial.rebalance.delay.ms": 0}
THREE_BROKERS = ["controller", "broker", "broker", "broker"]


def shape(nodes, topic):
    """The fewest replicas of a partition, and the topic's min.insync.replicas."""
    with nodes.brokers()[0].ask() as connection:
        found = connection.metadata().topics.get(topic)
    if not found or not found.partitions:
        return None
    settings = nodes.run("config", "describe", "--topic", topic, "--all").stdout
    return (min(len(partition[3]) for partition in found.partitions),
            int(re.search(r"(?m)^min\.insync\.replicas .* (\d+)$", settings)[1]))


def created(nodes, topic, *options):
    nodes.run("topic", "create", topic, *options)
    return eventually(lambda: shape(nodes, topic), f"{topic} is unknown")


def use_internal_topics(nodes):
    nodes.run("produce", "orders", "--transactional-id", "till", input="a record\n")
    assert nodes.run("consume", "orders", "--group", "kitchen", "--from-beginning",
                     "-n", 1).stdout == "a record\n"


def wait_for_shapes(nodes, expected):
    eventually(lambda: {topic: shape(nodes, topic) for topic in expected} == expected,
               f"the topics do not become {expected}")


@pytest.mark.quick
def test_a_topic_gets_three_replicas_and_two_in_sync_unless_a_number_is_written(cluster):
    nodes = cluster(THREE_BROKERS)

    assert created(nodes, "plain") == (3, 2)
    assert created(nodes, "two", "--replication-factor", 2) == (2, 1)
    assert created(nodes, "own", "--config", "min.insync.replicas=1") == (3, 1)
    nodes.node(4).stop()
    assert created(nodes, "during-a-restart") == (3, 2)
    nodes.run("config", "set", "--all-brokers", "min.insync.replicas=1")
    assert created(nodes, "later") == (3, 1)
    assert shape(nodes, "plain") == (3, 2)


@pytest.mark.parametrize("config, expected", [
    ({"default.replication.factor": 1}, (1, 1)),
    ({"min.insync.replicas": 1}, (3, 1)),
    ({"min.insync.replicas": 3}, (3, 3)),
    ({"glasslog.defaults": "kafka"}, (1, 1))], ids=str)
def test_a_value_in_the_file_wins_and_the_log_says_if_it_is_weaker(cluster, config, expected):
    nodes = cluster(THREE_BROKERS, config)

    assert created(nodes, "orders") == expected
    [(key, value)] = config.items()
    assert (f"weaker than the default: {key}={value}" in nodes.node(2).log()) == (value != 3)


@pytest.mark.parametrize("release", [None, "3.9"], ids=["with-elr", "without-elr"])
@pytest.mark.parametrize("config, expected", [
    ({"default.replication.factor": 1}, (1, 1)),
    ({"min.insync.replicas": 1}, (3, 1)),
    ({"min.insync.replicas": 3}, (3, 3))], ids=str)
def test_a_value_wins_that_only_the_brokers_files_have(cluster, release, config, expected):
    nodes = cluster(THREE_BROKERS, release=release, start=False)
    for node in nodes.brokers():
        node.own_config |= config
    nodes.start()

    assert created(nodes, "orders") == expected


def test_a_weaker_value_in_the_file_of_one_broker_does_not_count_for_all(cluster):
    nodes = cluster(THREE_BROKERS, start=False)
    nodes.node(4).own_config |= {"default.replication.factor": 1, "min.insync.replicas": 1}
    nodes.start()

    assert created(nodes, "orders") == (3, 2)


@pytest.mark.quick
def test_internal_topics_grow_as_brokers_join_and_doctor_names_the_others(cluster, glasslog):
    nodes = cluster(["controller", "broker"], SMALL)
    assert created(nodes, "orders") == (1, 1)
    use_internal_topics(nodes)

    nodes.add("broker").start()
    wait_for_shapes(nodes, {"__consumer_offsets": (2, 1), "__transaction_state": (2, 1)})
    nodes.add("broker").start()
    wait_for_shapes(nodes, {"__consumer_offsets": (3, 2), "__transaction_state": (3, 2),
                            "orders": (1, 1)})

    created(nodes, "clicks", "--config", "flush.ms=1000")
    eventually(lambda: nodes.out_of_sync("clicks") is None, "broker 4 does not know the topic")
    nodes.node(4).stop()
    said = glasslog("doctor", "--config", nodes.node(4).config_path).stdout
    assert re.search(r"warning +topics +orders: fewer than 3 replicas", said), said
    assert re.search(r"warning +topics +clicks: a flush setting", said), said
    nodes.node(4).start()
    nodes.run("reassign", "orders", "--replication-factor", 3, "--wait")
    wait_for_shapes(nodes, {"orders": (3, 2)})


def test_in_zookeeper_mode_internal_topics_grow_and_an_absent_broker_gets_a_replica(cluster):
    nodes = cluster.on_zookeeper(cluster.ensemble(1), SMALL)
    for number in (2, 3):
        nodes.node(number).stop()
    nodes.wait_until_calm()
    assert created(nodes, "orders") == (1, 1)
    use_internal_topics(nodes)

    for number in (2, 3):
        nodes.node(number).start()
    wait_for_shapes(nodes, {"__consumer_offsets": (3, 2), "__transaction_state": (3, 2)})
    nodes.node(3).stop()
    nodes.wait_until_calm()
    assert created(nodes, "during-a-restart") == (3, 2)
    nodes.node(2).stop()
    nodes.wait_until_calm()
    assert created(nodes, "alone") == (1, 1)


def test_in_zookeeper_mode_a_move_is_no_growth(cluster):
    config = SMALL | {"offsets.topic.num.partitions": 1, "offsets.topic.replication.factor": 2}
    nodes = cluster.on_zookeeper(cluster.ensemble(1), config)
    created(nodes, "orders")
    use_internal_topics(nodes)

    for replicas in ("1,2", "1,3", "2,3"):
        nodes.run("reassign", "__consumer_offsets-0", "--to", replicas, "--wait")

    assert shape(nodes, "__consumer_offsets") == (2, 1)


def test_in_zookeeper_mode_replicas_that_all_return_empty_wait_for_an_unclean_election(cluster):
    nodes = cluster.on_zookeeper(cluster.ensemble(1), SMALL)
    nodes.create_topic("orders", [[2, 3]])
    nodes.run("produce", "orders", input="old\n")

    for node in nodes.nodes[1:]:
        node.stop()
    for node in nodes.nodes[1:]:
        shutil.rmtree(node.data)
        node.start()
    state = "/brokers/topics/orders/partitions/0/state"
    eventually(lambda: nodes.read(state)["isr"] == [], "an empty replica stays in the ISR")

    assert nodes.read(state)["leader"] == -1
    nodes.run("elect", "orders", "--unclean")
    nodes.run("produce", "orders", input="new\n")
    assert nodes.run("consume", "orders", "--from-beginning", "-e").stdout == "new\n"


@pytest.mark.parametrize("release", [None, "3.9"], ids=["with-elr", "without-elr"])
def test_a_lost_only_replica_waits_for_its_disk_or_for_an_unclean_election(cluster, release):
    nodes = cluster(["controller", "broker"], release=release)
    broker, old = nodes.node(2), nodes.scratch / "old"
    for topic in ("found", "lost"):
        created(nodes, topic)
        nodes.run("produce", topic, input="old\n")

    def start_on_a_new_disk():
        nodes.format([broker])
        broker.start()
        eventually(lambda: "stays offline" in broker.log(), "the broker does not say why")
        assert [nodes.topic(topic)[0][1] for topic in ("found", "lost")] == [-1, -1]

    broker.stop()
    broker.data.rename(old)
    start_on_a_new_disk()
    broker.stop()
    shutil.rmtree(broker.data)
    old.rename(broker.data)
    broker.start()
    assert nodes.run("consume", "found", "--from-beginning", "-e").stdout == "old\n"

    broker.stop()
    shutil.rmtree(broker.data)
    start_on_a_new_disk()
    nodes.run("elect", "--all", "--unclean")
    nodes.run("produce", "lost", input="new\n")
    assert nodes.run("consume", "lost", "--from-beginning", "-e").stdout == "new\n"


def test_an_only_replica_also_waits_if_its_new_disk_has_the_old_directory_id(cluster):
    nodes = cluster(3)
    with nodes.node(1).ask() as connection:
        assert connection.create_topic("orders", replicas=[[3]])[0] == 0
    nodes.run("produce", "orders", input="old\n")

    nodes.node(3).stop()
    shutil.rmtree(nodes.node(3).data)
    nodes.format([nodes.node(3)])
    nodes.node(3).start()

    eventually(lambda: "orders-0 stays offline" in nodes.node(3).log(), "the replica leads")
    assert "elect TOPIC --unclean" in nodes.run("status", code=1).stdout
    nodes.run("elect", "orders", "--unclean")
    nodes.run("produce", "orders", input="new\n")

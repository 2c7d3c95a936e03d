"""Clients produce with acks=all and consume, while the controller, the ensemble's leader or both
are killed. Every acknowledged record must be in the log once, in order, on all three replicas."""
import collections
import contextlib
import itertools
import statistics
import time

import pytest

from harness.loads import traffic
from harness.protocol import batches
from harness.zookeeper.brokers import BROKERS, ENSEMBLE, MAKERS, REPLICAS

pytestmark = [pytest.mark.manual, pytest.mark.timeout(7200)]

TOPIC = "orders"
PER_SECOND = 20
KILLS = 50
CONTROLLER, LEADER = "controller", "ensemble's leader"
VICTIMS = ((CONTROLLER,), (LEADER,), (CONTROLLER, LEADER))


class Clients:
    """Two producers and a consumer, which run until `finish`."""

    def __init__(self, cluster):
        self.cluster = cluster
        to = (cluster.bootstrap(), TOPIC, len(REPLICAS))
        self.producers = [traffic.Librdkafka(*to, per_second=PER_SECOND),
                          traffic.OurProducer(cluster.binary, *to, per_second=PER_SECOND)]
        self.consumer = traffic.LibrdkafkaConsumer(*to)
        for client in (*self.producers, self.consumer):
            client.start()

    def close(self):
        for client in (*self.producers, self.consumer):
            client.kill()

    def wait_for_service(self, since):
        """Until each producer has, from each partition, an acknowledgement of a later record."""
        def is_served(producer):
            producer.check()
            recent = producer.acks[-10 * PER_SECOND:]
            return len({ack.partition for ack in recent
                        if producer.was_sent_after(ack, since)}) == len(REPLICAS)
        self.cluster.wait("acknowledgements", lambda: all(map(is_served, self.producers)))
        self.consumer.check()

    def finish(self):
        cluster, ends = self.cluster, collections.Counter()
        for producer in self.producers:
            producer.stop()
            for ack in producer.acks:
                ends[ack.partition] = max(ends[ack.partition], ack.offset + 1)
        cluster.wait_until_in_sync(TOPIC)
        cluster.wait(f"the consumer to reach {ends}",
                     lambda: all(self.consumer.ends.get(p, 0) >= end for p, end in ends.items()))
        for partition, end in ends.items():
            logs = [batches.read(node.data / f"{TOPIC}-{partition}", end) for node in cluster.nodes]
            assert logs[0] == logs[1] == logs[2], f"the replicas of partition {partition} differ"
        print(traffic.audit(cluster, TOPIC, self.producers, {"consumer": self.consumer.seen}))


def kill_once(ensemble, cluster, clients, victims):
    """Returns the seconds until all partitions were served, and the number of new controllers."""
    broker, server = cluster.wait_until_calm(), ensemble.wait_until_calm()
    epoch = cluster.read("/controller_epoch")
    killed = [node for role, node in ((CONTROLLER, broker), (LEADER, server)) if role in victims]
    for node in killed:
        node.kill()
    began = time.monotonic()
    ensemble.wait_for_leader()
    if broker in killed:
        cluster.wait("another controller", cluster.controller)
        assert cluster.read("/controller_epoch") > epoch, "the controller epoch has not risen"
    clients.wait_for_service(began)
    seconds = time.monotonic() - began
    for node in killed:
        node.launch()
    for node in killed:
        node.wait_for_answer()
    cluster.wait_until_calm()
    cluster.wait_until_in_sync(TOPIC)
    return seconds, cluster.read("/controller_epoch") - epoch


@pytest.mark.parametrize("makers", MAKERS)
def test_no_acknowledged_record_is_lost(cluster, options, makers):
    results = collections.defaultdict(list)
    ensemble = cluster.ensemble(config=ENSEMBLE)
    brokers = cluster.on_zookeeper(ensemble, BROKERS, makers)
    brokers.create_topic(TOPIC, REPLICAS)
    brokers.wait_until_in_sync(TOPIC)
    with contextlib.closing(Clients(brokers)) as clients:
        clients.wait_for_service(0)
        brokers.share_classes()
        brokers.wait_until_in_sync(TOPIC)
        for number, victims in zip(range(options.count(KILLS)), itertools.cycle(VICTIMS)):
            name = " and ".join(victims)
            seconds, elections = kill_once(ensemble, brokers, clients, victims)
            results[name].append((seconds, elections))
            maker = "Kafka" if brokers.wait_until_calm().is_kafka else "Glasslog"
            print(f"kill {number + 1}, {name}: served after {seconds:.1f} s, "
                  f"controller epoch +{elections}, the controller is {maker}'s")
        clients.finish()
    for name, rows in results.items():
        seconds, elections = zip(*rows)
        print(f"{name}: {len(rows)} kills, {sum(elections)} new controllers, served after "
              f"{statistics.median(seconds):.1f} s (median), {max(seconds):.1f} s (longest)")

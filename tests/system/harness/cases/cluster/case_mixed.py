"""Apache Kafka and Glasslog in one cluster: a Kafka broker with our controller, then our brokers with
a Kafka controller. Each of the three brokers leads one partition at first and follows the others.
Clients, faults and checks are those of case_replication.py.
"""
from harness.cases.cluster import case_replication
from harness.cluster import Cluster
from harness.outcome import say

ROUNDS = 4


def run(session):
    for title, kafka in (("a Kafka broker with our controller", 3),
                         ("our brokers with a Kafka controller", 1)):
        say(f"  {title}; node {kafka} is Apache Kafka")
        cluster = Cluster(session, ["combined", "broker", "broker"], case_replication.CONFIG)
        cluster.node(kafka).is_kafka = True
        with cluster:
            case_replication.run_rounds(session, cluster, ("kill", "pause"), session.count(ROUNDS))

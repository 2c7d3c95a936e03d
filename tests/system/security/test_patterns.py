"""A regular expression of a consumer group matches only the topics that its subscriber may describe."""
import struct

import pytest
from judges import codec

from harness.protocol import wire
from harness.protocol.requests import NOT_YET
from harness.waiting import eventually

SCHEMA = codec.Schema()
INSIDER, OUTSIDER = "127.0.0.1", "127.0.0.2"
DENIAL = f"--user * --deny --operation Describe --topic secret-plan --host {OUTSIDER}".split()


class Member:
    """It takes every assignment at once. ACLs know it by the address from which it comes."""

    def __init__(self, node, source, group, pattern):
        self.node, self.source, self.partition_count = node, source, 0
        self.fields = {"GroupId": group, "MemberId": source, "MemberEpoch": 0, "RebalanceTimeoutMs": 60_000,
                       "SubscribedTopicRegex": pattern, "TopicPartitions": []}
        self.ask("FindCoordinator", 3, {"Key": group})

    def ask(self, api, version, body):
        def attempt():
            with wire.connect(self.node.address, 30, self.source) as stream:
                frame = SCHEMA.encode_request(SCHEMA.key_of(api), version, body)
                stream.sendall(struct.pack(">i", len(frame)) + frame)
                response = SCHEMA.decode_response(wire.read_frame(stream), SCHEMA.key_of(api), version)["body"]
            return None if response["ErrorCode"] in NOT_YET else response
        response = eventually(attempt, f"{api} is answered")
        assert response["ErrorCode"] == 0, response
        return response

    def beat(self):
        response = self.ask("ConsumerGroupHeartbeat", 1, self.fields)
        self.fields |= {"MemberEpoch": response["MemberEpoch"], "RebalanceTimeoutMs": -1}
        if response["Assignment"] is not None:
            self.fields["TopicPartitions"] = response["Assignment"]["TopicPartitions"]
            self.partition_count = sum(len(topic["Partitions"]) for topic in self.fields["TopicPartitions"])
        return response["MemberEpoch"], self.partition_count, response["Assignment"]


@pytest.fixture
def node(cluster):
    started = cluster(config={"authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                              "allow.everyone.if.no.acl.found": "true", "offsets.topic.num.partitions": 1})
    started.run("topic", "create", "secret-plan", "--partitions", "4")
    started.run("acl", "add", "--user", "*", "--operation", "All", "--topic", "secret-plan")
    started.run("acl", "add", *DENIAL)
    return started


def settle(members, partition_counts):
    eventually(lambda: [member.beat()[1] for member in members] == partition_counts,
               lambda: f"the members have {[member.partition_count for member in members]} partitions")


@pytest.mark.quick
@pytest.mark.parametrize("has_insider", [False, True])
def test_the_responses_do_not_show_whether_a_hidden_topic_matches(node, has_insider):
    def observe(group, pattern):
        insiders = [Member(node, INSIDER, group, "other")] * has_insider
        outsider = Member(node, OUTSIDER, group, pattern)
        return [member.beat() for _ in range(4) for member in (*insiders, outsider)]

    assert observe("hit", "secret-p.*") == observe("miss", "secret-q.*")


def test_the_epoch_does_not_show_that_a_hidden_topic_has_grown(node):
    outsider = Member(node, OUTSIDER, "watching", "secret.*")
    epoch = [outsider.beat()[0] for _ in range(3)][-1]

    node.run("topic", "alter", "secret-plan", "--partitions", "6")

    assert [outsider.beat()[0] for _ in range(3)] == [epoch] * 3


def test_hidden_partitions_go_to_those_who_may_see_them(node):
    members = [Member(node, source, "mixed", "secret.*") for source in (INSIDER, OUTSIDER)]
    settle(members, [4, 0])

    node.stop().start()
    assert [member.beat()[1] for member in reversed(members)] == [0, 4]
    node.run("acl", "remove", *DENIAL)
    node.run("topic", "alter", "secret-plan", "--partitions", "6")
    settle(members, [3, 3])
    node.run("acl", "add", *DENIAL)
    settle(members, [6, 0])


def test_a_member_gets_a_topic_when_it_gets_the_right(node):
    outsider = Member(node, OUTSIDER, "alone", "secret.*")
    assert [outsider.beat()[1] for _ in range(3)] == [0, 0, 0]

    node.run("acl", "remove", *DENIAL)

    settle([outsider], [4])

"""The settings of a single node, and the warnings and messages that an operator sees."""
import json
import re
import signal
import socket
import struct

import pytest

from harness.operators import CLUSTER, IMPATIENT, SECONDS_MAX, copy_of, fill, new_node
from harness.terminal import until

pytestmark = [pytest.mark.quick, pytest.mark.timeout(180)]


def has_ipv6():
    try:
        socket.create_server(("::1", 0), family=socket.AF_INET6).close()
    except OSError:
        return False
    return True


def string(text):
    return struct.pack(">h", len(text)) + text.encode()


def request(address, key, body):
    """Sends version 0 of a request, and returns the body of the response."""
    host, port = address.rsplit(":", 1)
    frame = struct.pack(">hhi", key, 0, 1) + string("test") + body
    with socket.create_connection((host, port), SECONDS_MAX) as link, link.makefile("rb") as stream:
        link.sendall(struct.pack(">i", len(frame)) + frame)
        return stream.read(int.from_bytes(stream.read(4), "big"))[4:]


def test_a_foreign_folder_with_the_name_of_a_partition_is_not_renamed(cluster):
    node = new_node(cluster, {}).start().stop()
    for file in "backup-2024/db.log", f"lost-0/{0:020}.log":
        (node.data / file).parent.mkdir()
        (node.data / file).touch()

    node.start().logged("stray partition directory lost-0")

    assert "backup-2024, which is not a partition" in node.stop().log()
    assert (node.data / "backup-2024/db.log").exists()


def test_another_advertised_port_on_the_same_host_causes_a_warning(cluster, glasslog):
    node = new_node(cluster, {"advertised.listeners": "localhost:1"})
    warning = "but advertised.listeners has localhost:1; use the same port"

    assert re.search(f"warning.*{warning}",
                     glasslog("doctor", "--config", node.config_path, code=None).stdout)
    assert warning in node.start().log()


def test_the_key_of_a_plugin_or_of_a_topic_causes_only_a_warning(cluster):
    node = new_node(cluster,
                    {"auditor.class.name": "A", "authoriser.class.name": "", "segment.ms": 5})

    done = node.start().run("config", "set", "--all-brokers", "retention.ms=5")

    assert "retention.ms is a topic setting; for brokers use log.retention.ms" in done.stderr
    node.logged("segment.ms is a topic setting; for brokers use log.roll.ms")


def test_an_offset_after_the_end_is_out_of_range(cluster):
    node = new_node(cluster, {}).start()
    fill(node, "t")

    node.run("consume", "t", "--offset", 1, "-e")
    done = node.run("consume", "t", "--offset", 2, "-e", code=1)

    assert "out of range: t-0 at offset 2; the partition ends at offset 1" in done.stderr


def test_a_throttled_client_reports_its_quota_once(cluster):
    node = new_node(cluster, {}).start()
    node.run("topic", "create", "t")
    node.run("config", "set", "--all-clients", "producer_byte_rate=1000",
             "consumer_byte_rate=1000")
    until(lambda: "1000" in node.run("config", "describe", "--all-clients").stdout,
          lambda: "the quota is not shown")

    for command in (["produce", "t"], ["perf", "consume", "t"],
                    ["perf", "produce", "t", "-n", 1, "--record-bytes", 12000]):
        done = node.run(*command, input="a" * 12000)
        assert done.stderr.count("node 1 throttles this client") == 1, command


def test_messages_count_and_name_things_in_plain_words(cluster):
    node = new_node(cluster, {}).start()
    node.run("topic", "create", "t", "--config", "retention.ms=5000")

    for command, code, sentence in [
            (["produce", "t"], 0, "1 record acknowledged in 1 batch, "),
            (["config", "unset", "--topic", "t", "x"], 1, "for topic t; these were: retention"),
            (["config", "set", "--all-clients", "connection_creation_rate=1"], 2, "type ips")]:
        assert sentence in node.run(*command, input="a\n", code=code).stderr


def test_the_preview_of_a_reset_names_the_members_that_prevent_it(cluster, spawn):
    node = new_node(cluster, {"offsets.topic.num.partitions": 1,
                       "group.initial.rebalance.delay.ms": 0}).start()
    fill(node, "t")
    spawn("consume", "t", "-g", "g", "-b", node.address)
    node.logged('group "g" is Stable')

    done = node.run("group", "reset", "g", "--topic", "t", "--to-earliest")

    assert "stop the 1 member of the group, then add --execute" in done.stderr


def test_a_setting_works_or_is_rejected_or_causes_a_warning(cluster):
    node = new_node(cluster, {"num.io.threads": 8, "authorizer.class.name": ""}).start()
    node.logged("without effect here: .*num.io.threads")
    fill(node, "gone")
    node.run("config", "set", "--topic", "gone", "preallocate=true", "retention.ms=5000")
    node.logged("preallocate is stored, but has no effect")
    node.run("topic", "delete", "gone")

    rejected = node.run("config", "set", "--broker", 1, "principal.builder.class=Own", code=1)
    accepted = node.run("config", "set", "--broker", 1, "log.segment.delete.delay.ms=1",
                        "producer.id.expiration.ms=5")

    assert "principal.builder.class is not supported" in rejected.stderr
    assert "producer.id.expiration.ms is stored, but has no effect" in accepted.stderr
    node.logged("producer.id.expiration.ms is stored, .*; set it in server.properties")
    assert node.log().count("is stored") == 2
    until(lambda: not list(node.data.glob("gone*")), lambda: "the deleted topic has files")


def test_values_are_accepted_in_any_spelling_and_described_in_one(cluster):
    node = new_node(cluster,
                    {"delete.topic.enable": "False", "glasslog.fast.fence": "TRUE"}).start()
    rows = [("cleanup.policy", "compact, delete,compact", "compact,delete"),
            ("compression.type", " gzip", "gzip"), ("min.cleanable.dirty.ratio", "1e-1", "0.1"),
            ("preallocate", "TRUE", "true"), ("retention.ms", " +5000 ", "5000")]
    node.run("topic", "create", "t", *[f"--config={key}={typed}" for key, typed, _ in rows])

    def described():
        shown = json.loads(node.run("config", "describe", "--topic", "t", "--json").stdout)
        return {one["key"]: one["value"] for one in shown if one["source"] == "topic"}

    assert described() == {key: normal for key, _, normal in rows}
    for append_or_subtract, word, result in ((b"\2", "delete", "compact,delete"),
                                             (b"\3", " compact", "delete")):
        change = string("cleanup.policy") + append_or_subtract + string(word)
        body = b"\0\0\0\1\2" + string("t") + b"\0\0\0\1" + change + b"\0"
        assert request(node.address, 44, body)[8:10] == b"\0\0"
        assert described()["cleanup.policy"] == result
    node.run("topic", "delete", "t", code=1)


def test_a_listener_without_a_host_has_all_addresses_and_the_name_of_the_machine(cluster):
    node = new_node(cluster, {})
    node.arguments = ["--listen", ":0"]
    port = node.launch().logged(r"listening on (\S+)\n")[1]

    for host in ["127.0.0.1", "::1"] if has_ipv6() else ["127.0.0.1"]:
        assert string(socket.gethostname()) in request(host + port, 3, b"\0\0\0\0")


def test_a_node_that_is_not_its_own_voter_names_the_possible_causes(cluster):
    node = new_node(cluster, {}).start().stop()
    node = copy_of(cluster, node,
                   {"meta.properties": ("directory.id", f"directory.id={CLUSTER}\n#")})
    node.configure(IMPATIENT)

    node.launch().logged("is not the only voter .*; start it with .* restore its meta")


def test_a_wildcard_is_accepted_with_an_advertised_address(cluster):
    node = new_node(cluster, {})
    node.arguments = ["--listen", "0.0.0.0:0", "--set", "advertised.listeners=shop:1"]
    node.start()

    assert string("shop") in request(node.address, 3, b"\0\0\0\0")


def test_a_broker_outlives_the_reader_of_its_log_and_stops_cleanly_at_sighup(cluster, spawn):
    node = new_node(cluster, {})
    node.process = spawn(*node.command()[1:])
    assert any("listening on" in line for line in node.process.stderr)
    node.process.stderr.close()

    node.stop(signal.SIGHUP)

    assert (node.data / ".kafka_cleanshutdown").exists()


def test_the_log_reports_joins_rebalances_and_removed_members(cluster):
    node = new_node(cluster, {"offsets.topic.num.partitions": 1,
                       "group.initial.rebalance.delay.ms": 0}).start()
    fill(node, "orders")

    node.run("consume", "orders", "--group", "shop", "--from-beginning", "--max-messages", 1)

    node.logged('of client "console-consumer" joined group "shop"')
    node.logged(r'group "shop" is Stable \(generation \d+, members: 1\)')
    node.logged('removed member .* from group "shop"')
    assert "has no effect" not in node.log()

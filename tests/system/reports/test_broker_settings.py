"""Reports about Apache Kafka and Redpanda: settings, and what a node finds when it starts."""
import shutil

import pytest
from reports.clusters import restart, start_error

from harness.ports import free_port
from harness.protocol import wire
from harness.protocol.requests import APPEND, TOPIC, Peer, batch, until
from harness.waiting import now_ms

pytestmark = pytest.mark.manual

HOUR_MS = 3_600_000
PROTOCOLS = "listener.security.protocol.map"
INT32_MAX, INT64_MAX = 2**31 - 1, 2**63 - 1


def serves_plain_text(node, name, protocol=None):
    """Restarts the node with one more listener, and sends it a request without authentication."""
    address = f"127.0.0.1:{free_port()}"
    settings = node.properties({})
    settings["listeners"] += f",{name}://{address}"
    settings[PROTOCOLS] += f",{protocol}" if protocol else ""
    if start_error(node, settings):
        return False
    try:
        return (wire.ask(address, wire.metadata_v1("any")) or b"").startswith(b"\0\0\0\1")
    except OSError:
        return False


def test_case_and_escapes_in_listeners_do_not_count(start):
    """KAFKA-3132: listeners in lower case (`plaintext://`, `ssl://`, `outside:sasl_ssl`), and with
    `\\:` as Java writes it.

    https://github.com/apache/kafka/pull/811
    """
    nodes = start()
    node = nodes.node(1)
    faults = [f"`{protocol or name}` is served in plain text"
              for name, protocol in (("ssl", None), ("OUTSIDE", "outside:sasl_ssl"))
              if serves_plain_text(node, name, protocol)]
    listeners = node.properties({})["listeners"]
    for spelling, text in (("lower case", listeners.lower()),
                           ("`\\:`", listeners.replace(":", "\\:"))):
        if start_error(node, {"listeners": text}):
            faults.append(f"does not start with {spelling}")
    assert not faults, "; ".join(faults)


def test_a_listener_without_a_protocol_is_not_served(start):
    """bitnami#70995: Kafka: a listener that `listener.security.protocol.map` lacks, or maps to
    `TLS`.

    https://github.com/bitnami/containers/issues/70995
    """
    nodes = start()
    assert serves_plain_text(nodes.node(1), "OUTSIDE", "OUTSIDE:PLAINTEXT"), \
        "does not serve a listener with PLAINTEXT"
    served = [protocol or "no entry" for protocol in (None, "OUTSIDE:TLS")
              if serves_plain_text(nodes.node(1), "OUTSIDE", protocol)]
    assert not served, f"served in plain text with {' and '.join(served)}"


def test_lost_and_found_is_left_alone(start):
    """strimzi#1307: Kafka: the data directory is a new volume, with `lost+found`.

    https://github.com/strimzi/strimzi-kafka-operator/issues/1307
    """
    nodes = start()
    node = nodes.node(1)
    node.stop()
    shutil.rmtree(node.data)
    recovered = node.data / "lost+found" / "#12"
    recovered.parent.mkdir(parents=True)
    recovered.write_text("from fsck")
    nodes.format([node])
    has_started = start_error(node) is None
    if has_started:
        Peer(node).create("work")
    is_kept = recovered.exists()
    assert has_started, "does not start"
    assert is_kept, "the directory was moved or deleted"


def test_values_for_never_are_accepted(start):
    """redpanda#4171: -1 or the largest number for "never", in the file of a broker: retention,
    other times.

    https://github.com/redpanda-data/redpanda/issues/4171
    """
    never = ({"log.retention.hours": -1}, {"log.retention.hours": INT32_MAX},
             {"log.retention.ms": 10**15}, {"connections.max.idle.ms": -1},
             {"connections.max.idle.ms": INT64_MAX}, {"replica.lag.time.max.ms": INT64_MAX},
             {"log.retention.check.interval.ms": INT64_MAX})
    nodes = start({"log.retention.hours": -1})
    node, peer, refused = nodes.node(1), Peer(nodes.node(1)), []
    old = batch([(None, b"v")], now_ms() - 1000 * HOUR_MS)
    peer.produce(peer.create("kept"), old)
    peer.create("short", {"retention.ms": 1})
    for settings in never:
        if start_error(node, settings):
            refused += [f"`{key}={value}`" for key, value in settings.items()]
            continue
        if "log.retention.check.interval.ms" not in settings:
            # Two passes of retention, so that a whole one lies between.
            for _ in range(2):
                offset = peer.produce("short", old)
                until(lambda: peer.offset("short", -2) > offset, "retention does not run")
        assert len(peer.read("kept")) == 1, f"{settings} deletes the record"
    assert not refused, f"does not start with {', '.join(refused)}"


def test_an_overlong_setting_does_not_prevent_a_restart(start):
    """KAFKA-17993: APPEND makes a list of throttled replicas longer than 32,767 bytes; a restart.

    https://github.com/apache/kafka/pull/17816
    """
    key = "leader.replication.throttled.replicas"
    nodes = start()
    peer = Peer(nodes.node(1))
    topic = (TOPIC, peer.create("wide"))
    first, second = (",".join(f"{p}:{node}" for p in range(3000)) for node in (1, 2))
    peer.alter(topic, key, first)
    error = peer.try_alter(topic, key, second, APPEND)
    restart(nodes.node(1))
    assert peer.config(topic, key) == (first if error else f"{first},{second}"), "wrong value"
    print(f"rejected with error {error}; the old value stays" if error else "accepted")

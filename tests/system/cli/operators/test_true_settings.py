"""What a broker accepts and describes is what it does."""
import pytest

from harness.protocol.requests import BROKER, Peer

pytestmark = pytest.mark.quick

THIS_BROKER = (BROKER, "1")
INVALID_REQUEST = 42


def test_described_defaults_are_those_in_effect(cluster):
    peer = Peer(cluster())

    assert int(peer.config(THIS_BROKER, "max.connections")) <= 10_000
    assert peer.config(THIS_BROKER, "queued.max.request.bytes") == str(256 << 20)
    assert peer.config(THIS_BROKER, "offsets.topic.replication.factor") == "1"


@pytest.mark.parametrize("key, value", [
    ("listeners", "SSL://127.0.0.1:9093"),
    ("listener.name.plaintext.sasl.enabled.mechanisms", "SCRAM-SHA-512"),
    ("max.connections", "50000"),
    ("max.connections.per.ip", "0")])
def test_a_change_that_would_not_apply_is_refused(cluster, key, value):
    assert Peer(cluster()).try_alter(THIS_BROKER, key, value) == INVALID_REQUEST


@pytest.mark.parametrize("unit", ["ms", "bytes"])
def test_the_default_retention_cannot_fall_below_the_local_one(cluster, unit):
    peer = Peer(cluster(config={f"log.local.retention.{unit}": 5000}))

    assert peer.try_alter(THIS_BROKER, f"log.retention.{unit}", "4999") == INVALID_REQUEST
    assert peer.try_alter(THIS_BROKER, f"log.retention.{unit}", "5000") == 0


def test_the_largest_limit_of_connections_is_described_as_the_one_in_effect(cluster):
    peer = Peer(cluster())
    peer.alter(THIS_BROKER, "max.connections", "50")

    peer.alter(THIS_BROKER, "max.connections", "2147483647")

    assert 50 < int(peer.config(THIS_BROKER, "max.connections")) <= 10_000


def test_a_placeholder_does_not_become_a_secret(cluster):
    node = cluster.configured({"config.providers": "file",
                               "delegation.token.secret.key": "${file:/etc/secrets:key}"})

    node.launch()

    node.logged("delegation.token.secret.key uses config.providers, which is not supported")
    assert node.process.wait(60) != 0

"""Each setting of --command-config is obeyed, or named in a warning."""
import subprocess

import pytest

pytestmark = pytest.mark.quick


@pytest.fixture
def node(cluster):
    return cluster(config={"group.initial.rebalance.delay.ms": 0, "offsets.topic.num.partitions": 1,
                           "transaction.state.log.num.partitions": 1})


@pytest.fixture
def client(node, terminal):
    """Runs a command whose settings are in a file."""
    def run(line, settings="", **options):
        (terminal.folder / "client").write_text(settings)
        return terminal(f"{line} --bootstrap-server {node.address} --command-config client", **options)
    run("topic create t")
    return run


@pytest.mark.parametrize("command", ["consume t -n 1", "kafka-console-consumer --topic t --max-messages 1"])
def test_a_consumer_obeys_its_settings(client, command):
    client("produce t --transactional-id shop --abort", input="cancelled\n")
    client("produce t", input="paid\nlater\n")
    start = "auto.offset.reset=earliest\n"

    assert client(command, start + "isolation.level=READ_UNCOMMITTED").startswith("cancelled\n")
    assert client(f"{command} --isolation-level read_committed", start + "isolation.level=read_uncommitted"
                  ).startswith("paid\n")
    member = start + "isolation.level=read_committed\ngroup.id=billing\n"
    assert "paid\n" in client(command, member + "enable.auto.commit=false")
    assert "paid\n" in client(command, member)
    assert "later\n" in client(command, member)
    assert "group.id has no effect" in client(f"{command} --partition 0", member)


def test_a_producer_obeys_its_settings(node, client, terminal):
    said = client("produce t", "compression.type=gzip\nacks=0\nenable.idempotence=false", input="x" * 1000)

    assert said.startswith("1 record sent")
    terminal.soon("gzip", "dump", *node.scratch.rglob("t-0/*.log"))
    assert "enable.idempotence has no effect" in client("produce t", "acks=1\nenable.idempotence=true", input="x")
    assert "acks: as --acks: 'two' is not one of" in client("produce t", "acks=two", code=2)
    assert "needs Java" in client("produce t", "partitioner.class=my.Partitioner", code=2)


def test_other_settings_are_named_without_their_values(client):
    said = client("config describe --topic t", "group.id=g\nacks=1\nsecurity.protocol=PLAINTEXT\n"
                  "ssl.keystore.password=hunter\nMIIEvQIBADANBgkqhkiG9w0BAQEFAASC==")

    assert "warning: acks, group.id, ssl.keystore.password, 1 malformed line have no effect" in said
    assert "hunter" not in said and "MIIE" not in said
    assert "auto.offset.reset has no effect" in client("consume t -e", "auto.offset.reset=none")


def test_the_window_names_the_settings_that_it_does_not_use(node, programs, tmp_path):
    (tmp_path / "client.properties").write_text("security.protocol=PLAINTEXT\nacks=1\n")
    environment = {"HOME": tmp_path, "XDG_RUNTIME_DIR": tmp_path, "QT_QPA_PLATFORM": "offscreen"}

    done = subprocess.run([programs["glasslog-gui"], "--attach", node.address, "--command-config",
                           "client.properties", "--screenshot", "window.png"],
                          env=environment, cwd=tmp_path, capture_output=True, text=True, check=True)

    assert "warning: acks has no effect" in done.stderr

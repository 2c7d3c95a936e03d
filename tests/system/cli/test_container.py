"""`glasslog container` translates the variables of Kafka's images. What needs their paths is in
package/test_image.py."""
import os
import subprocess

import pytest

from harness.ports import free_port
from harness.terminal import until

pytestmark = [pytest.mark.quick, pytest.mark.timeout(240)]


def variables_of(text):
    return {"PATH": os.environ["PATH"], **dict(word.split("=", 1) for word in text.split())}


@pytest.fixture
def translate(terminal):
    """Returns the settings and the messages for these variables."""
    def run(text, code=0):
        done = terminal.run("container --print", env=variables_of(text), stderr=subprocess.PIPE, code=code)
        return dict(line.split("=", 1) for line in done.stdout.splitlines()), done.stderr
    return run


TRANSLATIONS = [
    ("KAFKA_NUM_PARTITIONS=3 KAFKA_CFG_NUM_PARTITIONS=2 KAFKA_CFG_LOG_RETENTION_MS=5",
     "num.partitions=3 log.retention.ms=5"),
    ("KAFKA_ZOOKEEPER_CONNECT=",
     "process.roles=broker,controller node.id=1 advertised.listeners=PLAINTEXT://localhost:9092 "
     "listeners=PLAINTEXT://:9092,CONTROLLER://localhost:9093 controller.quorum.voters=1@localhost:9093 "
     "log.dirs=/var/lib/kafka/data"),
    ("KAFKA_ADVERTISED_LISTENERS=A://kafka:9093,PLAINTEXT://localhost:9092",
     "listeners=A://:9093,PLAINTEXT://:9092,CONTROLLER://localhost:29093 inter.broker.listener.name=PLAINTEXT"),
    ("KAFKA_ZOOKEEPER_CONNECT=zk:2181 KAFKA_ADVERTISED_HOST_NAME=localhost KAFKA_ADVERTISED_PORT=1 KAFKA_PORT=tcp://x",
     "listeners=PLAINTEXT://:9092 advertised.listeners=PLAINTEXT://localhost:1"),
    ("KAFKA_ZOOKEEPER_CONNECT=zk:2181 HOSTNAME_COMMAND=uname KAFKA_ADVERTISED_LISTENERS=A://_{HOSTNAME_COMMAND}:1",
     "advertised.listeners=A://Linux:1"),
    ("KAFKA_LISTENERS=SSL://:1", "listener.security.protocol.map=CONTROLLER:PLAINTEXT"),
    ("KAFKA_LISTENERS=SASL_SSL://:1,SASL_SSL_HOST://:2 "
     "KAFKA_LISTENER_NAME_SASL_SSL_HOST_SCRAM_SHA_256_SASL_JAAS_CONFIG=a "
     "KAFKA_LISTENER_NAME_SASL__SSL_SCRAM___SHA___512_SASL_JAAS_CONFIG=b KAFKA_SSL_ENDPOINT_IDENTIFICATION_ALGORITHM=",
     "listener.name.sasl_ssl_host.scram-sha-256.sasl.jaas.config=a "
     "listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=b ssl.endpoint.identification.algorithm="),
    ("ZOOKEEPER_CLIENT_PORT=1 ZOOKEEPER_MAX_CLIENT_CNXNS=5 ZOOKEEPER_SERVERS=a:1:2;b:3:4",
     "clientPort=1 maxClientCnxns=5 server.1=a:1:2 server.2=b:3:4"),
    ("ZOO_SERVERS=a:1:2::7,b:3:4::9 ZOO_4LW_COMMANDS_WHITELIST=ruok",
     "clientPort=2181 server.7=a:1:2 server.9=b:3:4 4lw.commands.whitelist=ruok"),
    ("ZOO_SERVERS=server.3=a:1:2;2181", "server.3=a:1:2;2181"),
    ("KAFKA_ZOOKEEPER_PORT=tcp://x:1 KAFKA_AUTHORIZATION_ENABLED=false", "node.id=1"),
    ("ZOO_MY_ID=1 ZOO_PORT=tcp://x:1 ZOOKEEPER_CLIENT_PORT=tcp://x:1", "clientPort=2181"),
    ("ZOO_SERVICE_HOST=x ZOO_PORT=tcp://x:1 ZOO_PORT_1_TCP_ADDR=x ZOOKEEPER_CLIENT_PORT=tcp://x:1", "node.id=1"),
    ("KAFKA_LISTENERS=SSL://:1 KAFKA_TLS_CLIENT_AUTH=required", "ssl.client.auth=required"),
    ("KAFKA_CONTROLLER_QUORUM_VOTERS=1@0.0.0.0:9093",
     "controller.quorum.voters=1@localhost:9093"),
    ("KAFKA_CFG_NODE_ID=1 KAFKA_LOG_DIR=/opt/bitnami/kafka/logs", "log.dirs=/var/lib/kafka/data"),
]


@pytest.mark.parametrize(("variables", "expected"), TRANSLATIONS)
def test_variables_become_settings(translate, variables, expected):
    wanted = dict(word.split("=", 1) for word in expected.split())

    settings, _ = translate(variables)

    assert {key: settings.get(key) for key in wanted} == wanted


@pytest.mark.parametrize("variables", ["KAFKA_ZOOKEEPER_CONNECT=zk:2181 KAFKA_BROKER_ID=1",
                                       "KAFKA_ZOOKEEPER_CONNECT=zk:2181", "KAFKA_CFG_NODE_ID=1"])
def test_a_cluster_keeps_its_replicas(translate, variables):
    settings, _ = translate(variables)

    assert not [key for key in settings if key.endswith("replication.factor")]


def test_each_variable_without_effect_gets_one_line(translate):
    _, said = translate("KAFKA_HEAP_OPTS=-Xmx1g KAFKA_NUM_PARTITION=3 KAFKA_PROCESS_ROLES=broker,controller "
                        "KAFKA_ZOOKEEPER_CONNECT=zk:2181 CONFLUENT_METRICS_ENABLE=false KAFKA_NUM_PARTITIONS=3 "
                        "KAFKA_CREATE_TOPICS=orders KAFKA_OPTS=-javaagent:x.jar RACK_COMMAND=false|cat")

    assert sorted(line.removeprefix("glasslog container: ") for line in said.splitlines()) == [
        "'orders' in KAFKA_CREATE_TOPICS has no effect; write NAME:PARTITIONS:REPLICAS[:POLICY]",
        "-javaagent in KAFKA_OPTS has no effect, because there is no JVM",
        "CONFLUENT_METRICS_ENABLE has no effect",
        "KAFKA_HEAP_OPTS has no effect, because there is no JVM",
        "KAFKA_NUM_PARTITION has no effect; did you mean the setting num.partitions?",
        "KAFKA_ZOOKEEPER_CONNECT has no effect, because process.roles selects KRaft",
        "RACK_COMMAND has no effect, because it has printed nothing"]


@pytest.mark.parametrize(("variables", "reason"), [
    ("KAFKA_AUTHORISER_CLASS_NAME=x", "did you mean 'authorizer.class.name'"),
    ("KAFKA_AUTHORIZER_CLASS=x", "did you mean 'authorizer.class.name'"),
    ("KAFKA_CONTROLLER_QUORUM_VOTER=1@a:1,2@b:1", "did you mean 'controller.quorum.voters'"),
    ("KAFKA_ZOOKEPER_CONNECT=zk:2181", "did you mean 'zookeeper.connect'"),
    ("KAFKA_CONTROLLER_QUORUM_VOTERS_COMMAND=false|cat", "it has printed nothing"),
    ("BROKER_ID_COMMAND=false", "the command has failed"),
    ("KAFKA_LISTENERS=SSL://:1 KAFKA_SSL_KEY_CREDENTIALS=missing", "/etc/kafka/secrets/missing"),
    ("KAFKA_ZOOKEEPER_PROTOCOL=SASL_SSL", "this protection is not supported"),
    ("ZOO_TLS_CLIENT_ENABLE=true", "this protection is not supported")])
def test_a_variable_that_cannot_be_followed_stops_the_start(translate, variables, reason):
    assert reason in translate(variables, code=2)[1]


@pytest.mark.parametrize("variable", ["KAFKA_NUM_PARTITIONS", "KAFKA_CFG_LISTENERS", "KAFKA_PROCESS_ROLES"])
def test_an_invalid_value_is_reported_for_its_variable(terminal, variable):
    said = terminal("container", env=variables_of(f"{variable}=x KAFKA_LOG_DIRS=data"), code=2)

    assert f"glasslog container: {variable}: " in said
    assert not (terminal.folder / "data").exists()


def test_no_default_weakens_a_protection(translate, tmp_path):
    (tmp_path / "secret").write_text("chosen\n")
    sasl = "LISTENERS=SASL_PLAINTEXT://:1 KAFKA_INTER_BROKER_LISTENER_NAME=SASL_PLAINTEXT"

    assert "bitnami" in str(translate(f"KAFKA_CFG_{sasl}"))
    assert "bitnami" not in str(translate(f"KAFKA_{sasl} KAFKA_CFG_NUM_PARTITIONS=2 KAFKA_CLIENT_PASSWORDS="))
    assert "bitnami" not in str(translate(f"KAFKA_CFG_{sasl} KAFKA_CLIENT_PASSWORDS_FILE={tmp_path}/secret"))
    assert "bitnami" not in str(translate(f"KAFKA_CFG_{sasl} EXTRA_ARGS=-Djava.security.auth.login.config=jaas"))
    (tmp_path / "empty").write_text("\n")
    assert "the file is empty" in translate(f"KAFKA_CFG_{sasl} KAFKA_CLIENT_PASSWORDS_FILE={tmp_path}/empty", code=2)[1]
    assert "CONTROLLER:PLAINTEXT" not in str(
        translate("KAFKA_LISTENERS=A://:1,CONTROLLER://:2 "
                  "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=A:PLAINTEXT,CONTROLER:SSL"))
    assert "clientPort" not in translate("COMPONENT=zookeeper ZOOKEEPER_SECURE_CLIENT_PORT=2182")[0]


def test_a_controller_does_not_take_its_neighbour_for_itself(spawn, tmp_path):
    node = spawn("container", env=variables_of(
        f"KAFKA_PROCESS_ROLES=controller KAFKA_LISTENERS=CONTROLLER://127.0.0.1:{free_port()} TMPDIR={tmp_path} "
        f"KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=localhost:{free_port()} KAFKA_LOG_DIRS={tmp_path}/data"))

    assert node.stdout.readline().startswith("Formatting metadata directory")


def test_a_zookeeper_server_keeps_its_id(spawn, tmp_path):
    (tmp_path / "myid").write_text("2")
    servers = "\n".join(f"server.{number}=127.0.0.1:{free_port()}:1;127.0.0.1:{free_port()}" for number in (1, 2))

    server = spawn("container", env=variables_of(
        f"ZOO_DATA_DIR={tmp_path} ZOO_QUORUM_LISTEN_ON_ALL_IPS=false TMPDIR={tmp_path}")
                   | {"ZOO_SERVERS": servers})

    assert any("waiting for a majority" in line for line in server.stderr)
    assert (tmp_path / "myid").read_text() == "2"


def test_a_node_formats_itself_admits_bitnamis_users_and_starts_again(spawn, terminal, tmp_path):
    port = free_port()
    variables = variables_of(
        f"KAFKA_CFG_LISTENERS=CLIENT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{free_port()} "
        f"KAFKA_CFG_LOG_DIRS={tmp_path}/data "
        "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=CLIENT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT "
        "KAFKA_CFG_INTER_BROKER_LISTENER_NAME=CLIENT KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL=PLAIN "
        'KAFKA_CLIENT_USERS=ana,bob KAFKA_CLIENT_PASSWORDS=a"$x,"b" KAFKA_INTER_BROKER_PASSWORD=own')

    def cluster_id(mechanism, user, password, code=0):
        properties = ("security.protocol=SASL_PLAINTEXT", f"sasl.mechanism={mechanism}", f"sasl.username={user}",
                      f"sasl.password={password}")
        return terminal(f"kafka-cluster cluster-id -b 127.0.0.1:{port}",
                        *(f"--command-property={one}" for one in properties), code=code)

    for more in ({"KAFKA_KRAFT_CLUSTER_ID": "abcdefghijklmnopqrstuv"}, {}):
        node = spawn("container", env=variables | more)
        assert any("Transitioning from RECOVERY to RUNNING" in line for line in node.stdout), node.stderr.read()

        for login in (("PLAIN", "ana", 'a"$x'), ("SCRAM-SHA-512", "bob", '"b"')):
            assert cluster_id(*login) == "Cluster ID: abcdefghijklmnopqrstuv\n"
        assert "SASL_AUTHENTICATION_FAILED" in cluster_id("PLAIN", "user", "bitnami", code=1)
        node.terminate()
        assert node.wait() == 0
        assert ("SCRAM keeps the users" in node.stderr.read()) == (not more)


def test_a_broker_with_its_own_login_gets_no_default_user(spawn, terminal, tmp_path):
    address = f"127.0.0.1:{free_port()}"
    variables = variables_of(
        f"KAFKA_CFG_LISTENERS=INTERNAL://{address},CONTROLLER://127.0.0.1:{free_port()} TMPDIR={tmp_path} "
        "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=INTERNAL:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT "
        "KAFKA_CFG_SASL_ENABLED_MECHANISMS=SCRAM-SHA-256 KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL=SCRAM-SHA-256 "
        f"KAFKA_CLIENT_USERS=ana KAFKA_CLIENT_PASSWORDS=a KAFKA_CFG_LOG_DIRS={tmp_path}/data")
    login = 'org.apache.kafka.common.security.scram.ScramLoginModule required username="ana" password="a";'

    node = spawn("container", env=variables | {"KAFKA_LISTENER_NAME_INTERNAL_SCRAM_SHA_256_SASL_JAAS_CONFIG": login})

    assert any("RUNNING" in line for line in node.stdout), node.stderr.read()
    assert "SASL_AUTHENTICATION_FAILED" in terminal.at(address)("topic list", *(
        f"--command-property={one}" for one in ("security.protocol=SASL_PLAINTEXT", "sasl.mechanism=SCRAM-SHA-256",
                                                "sasl.username=user", "sasl.password=bitnami")), code=1)


@pytest.mark.parametrize(("topics", "separator"), [('"too-big:1:3,a:2:1,b:1:1:compact"', ""),
                                                   ("a:2:1\nb:1:1:compact\n", "$'\n'"),
                                                   ("a:2:1,b:1:1:compact --config=segment.ms=1000", "")])
def test_the_topics_of_a_variable_are_created(spawn, terminal, tmp_path, topics, separator):
    address = f"127.0.0.1:{free_port()}"
    spawn("container", env=variables_of(
        f"KAFKA_LISTENERS=PLAINTEXT://{address},CONTROLLER://127.0.0.1:{free_port()} KAFKA_LOG_DIRS={tmp_path}/data "
        f"TMPDIR={tmp_path}") | {"KAFKA_CREATE_TOPICS": topics, "KAFKA_CREATE_TOPICS_SEPARATOR": separator})

    until(lambda: terminal.at(address)("topic list", code=None) == "a\nb\n", lambda: "the topics are missing")
    described = terminal.at(address)("topic describe b")
    assert "cleanup.policy=compact" in described
    assert ("segment.ms=1000" in described) == ("--config" in topics)


def test_a_plain_broker_names_the_variables_that_it_ignores(spawn):
    broker = spawn("broker", "--temporary", env=variables_of("KAFKA_NUM_PARTITIONS=3 KAFKA_HOME=/opt"))

    assert any("the variables KAFKA_NUM_PARTITIONS are ignored" in line for line in broker.stderr)


def test_a_volume_of_another_cluster_is_explained_by_its_variable(terminal, tmp_path):
    (tmp_path / "data").mkdir()
    (tmp_path / "data/meta.properties").write_text("version=1\nnode.id=1\ncluster.id=5L6g3nShT-eMCtK--X86sw\n")
    variables = variables_of(f"KAFKA_LOG_DIRS={tmp_path}/data CLUSTER_ID=kQHv733NQIew9aw9uCXnDA TMPDIR={tmp_path}")

    assert "CLUSTER_ID=5L6g3nShT-eMCtK--X86sw" in terminal("container", env=variables, code=1)


# A new root with the machine's programs. The arguments are the program, and then the places of the volumes.
IN_NEW_ROOT = """
program=$1; shift
for folder in /bin /lib /lib64 /usr /etc /proc "${program%/*}"; do
    [ ! -e $folder ] || { mkdir -p root$folder && mount --rbind $folder root$folder; }
done
for volume; do mkdir -p root$volume && mount --bind root$volume root$volume; done
exec /usr/sbin/chroot root $program container --print
"""


@pytest.fixture
def with_volumes(terminal):
    """Returns what `container --print` says among these volumes, which lie below the folder `root`."""
    if subprocess.run(["unshare", "-rm", "true"], check=False).returncode != 0:
        pytest.skip("this user cannot have mounts of its own")
    return lambda variables, *volumes: subprocess.run(
        ["unshare", "-rm", "sh", "-ec", IN_NEW_ROOT, "-", terminal.program, *volumes], cwd=terminal.folder,
        env=variables_of(variables), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=True).stdout


def test_a_recreated_container_finds_the_directory_of_its_broker(terminal, with_volumes):
    for number in (1, 2):
        folder = terminal.folder / f"root/kafka/kafka-logs-host{number}"
        folder.mkdir(parents=True)
        (folder / "meta.properties").write_text(f"version=0\nbroker.id={number}\ncluster.id=5L6g3nShT-eMCtK--X86sw\n")
    connect = "KAFKA_ZOOKEEPER_CONNECT=zk:2181"

    assert "log.dirs=/kafka/kafka-logs-host2\n" in with_volumes(f"{connect} KAFKA_BROKER_ID=2", "/kafka")
    assert "kafka-logs-host" not in with_volumes(f"{connect} KAFKA_BROKER_ID=3", "/kafka")
    assert "continues with its data in /kafka/kafka-logs-host1" in with_volumes(f"{connect} KAFKA_NODE_ID=1", "/kafka")
    assert "kafka-logs" not in with_volumes(connect, "/kafka", "/bitnami/kafka")
    assert "if its data is in /kafka/kafka-logs-host1 or" in with_volumes(connect, "/kafka")


@pytest.mark.parametrize(("variables", "volumes", "setting"), [
    ("KAFKA_NODE_ID=1", "", "log.dirs=/var/lib/kafka/data"),
    ("KAFKA_NODE_ID=1", "/var/lib/kafka/data", "log.dirs=/var/lib/kafka/data"),
    ("KAFKA_LOG_DIR=/tmp/x", "", "log.dirs=/var/lib/kafka/data"),
    ("KAFKA_LOG_DIR=/var/lib/kafka/x", "", "log.dir=/var/lib/kafka/x"),
    ("KAFKA_LOG_DIR=/var/lib/kafka/x", "/var/lib/kafka/x", "log.dir=/var/lib/kafka/x"),
    ("KAFKA_LOG_DIR=/var/lib/kafka/x", "/var/lib/kafka/data", "log.dirs=/var/lib/kafka/data"),
    ("KAFKA_LOG_DIR=/var/lib/kafka/x", "/bitnami", "log.dirs=/bitnami/kafka/data"),
    ("ZOO_MY_ID=1", "/var/lib/zookeeper/data", "dataDir=/var/lib/zookeeper/data")])
def test_a_users_volume_is_preferred_to_those_of_the_image(with_volumes, variables, volumes, setting):
    said = with_volumes(variables, "/var/lib/kafka", "/var/lib/zookeeper", *volumes.split())

    assert setting in said.splitlines()

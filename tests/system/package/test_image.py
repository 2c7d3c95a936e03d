"""The images of `./run image` in the place of the usual ones. The compose files are public ones, of
which tests/golden/compose has the facts; only their images are changed.

It needs root, socat and keytool. GLASSLOG_DIST names the folder of the images, if it is not build/dist.
"""
import os
import re
import shutil
import socket
import subprocess
import time
import tomllib
from pathlib import Path
from statistics import median

import pytest

from harness.containers import MACHINE_ADDRESS, Image, Project, run
from harness.place import ROOT
from harness.secured import free_ports
from harness.terminal import until

pytestmark = [pytest.mark.manual, pytest.mark.timeout(600)]

FACTS = ROOT / "tests/golden/compose"
TLS = "ssl.ca.location={ca} ssl.endpoint.identification.algorithm=none"


def login(protocol, mechanism, user, password):
    return f"security.protocol={protocol} sasl.mechanism={mechanism} sasl.username={user} sasl.password={password}"


# A file with security is tried at a listener that has it.
SECURE_CLIENTS = {
    "apache-sasl-plain": ("localhost:9094", login("SASL_PLAINTEXT", "PLAIN", "alice", "alice-secret")),
    "apache-ssl": ("localhost:9093", f"security.protocol=SSL {TLS} ssl.key.location={{ca_key}} "
                                     "ssl.certificate.location={ca}"),
    "jaehyeon-security": ("kafka-0:9093", f"security.protocol=SSL {TLS}"),
    "kafka-go": ("localhost:9093", login("SASL_PLAINTEXT", "SCRAM-SHA-512", "adminscram", "admin-secret-512")),
    "kafka-ui-sasl": ("kafka:29092", login("SASL_PLAINTEXT", "PLAIN", "admin", "admin-secret")),
    "kafkajs": ("localhost:9094", f"{login('SASL_SSL', 'PLAIN', 'test', 'testtest')} {TLS}"),
}
ON_THE_MACHINE = ("localhost", "127.0.0.1", MACHINE_ADDRESS)

# Its three brokers advertise localhost to each other, so they cannot form a cluster.
BROKEN = "ruby-kafka"


@pytest.fixture(scope="module")
def images(tmp_path_factory):
    dist = Path(os.environ.get("GLASSLOG_DIST", ROOT / "build/dist"))
    if os.geteuid() != 0 or not shutil.which("socat") or not (dist / "glasslog-image.tar").exists():
        pytest.skip("needs root, socat, and the images of ./run image")
    return {role: Image(dist / f"{name}-image.tar", tmp_path_factory.mktemp(role))
            for role, name in (("kafka", "glasslog"), ("zookeeper", "glasslog-zookeeper"))}


def write_store(path, facts, folder):
    """Makes a store of the kind that the repository has, with a certificate of the test's own CA."""
    password = facts["password"]
    new_key = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", 2]
    if not (folder / "ca.pem").exists():
        run(*new_key, "-subj", "/CN=ca", "-keyout", folder / "ca.key", "-out", folder / "ca.pem")
    if facts["kind"] == "trust":
        run("keytool", "-importcert", "-noprompt", "-file", folder / "ca.pem", "-keystore", path,
            "-storetype", facts["type"], "-storepass", password)
        return
    run(*new_key, "-subj", f"/CN={facts.get('common_name', 'elsewhere')}", "-addext", "basicConstraints=CA:FALSE",
        "-CA", folder / "ca.pem", "-CAkey", folder / "ca.key",
        "-keyout", folder / "own.key", "-out", folder / "own.pem")
    run("openssl", "pkcs12", "-export", "-inkey", folder / "own.key", "-in", folder / "own.pem",
        "-passout", f"pass:{password}", "-out", folder / "own.p12")
    run("keytool", "-importkeystore", "-srckeystore", folder / "own.p12", "-srcstorepass", password,
        "-destkeystore", path, "-deststoretype", facts["type"], "-deststorepass", password)


def write_files(project, facts):
    for name in (*facts.get("files", {}), *facts.get("stores", {})):
        project.file(name).parent.mkdir(parents=True, exist_ok=True)
    for name, text in facts.get("files", {}).items():
        project.file(name).write_text(text)
    for name, store in facts.get("stores", {}).items():
        write_store(project.file(name), store, project.folder)


def usual_address(project):
    """The address that a reader of the file would use: on the machine if there is one."""
    addresses = []
    for name, container in project.containers.items():
        variables = {key.replace("_CFG", ""): value for key, value in container.service.get("environment", {}).items()}
        if "KAFKA_ADVERTISED_LISTENERS" in variables:
            addresses += re.findall(r"://([^,]+)", variables["KAFKA_ADVERTISED_LISTENERS"].replace("://:", f"://{name}:"))
        elif "KAFKA_ZOOKEEPER_CONNECT" in variables:
            addresses.append(f"{variables.get('KAFKA_ADVERTISED_HOST_NAME', name)}:9092")
    return max(addresses, key=lambda address: address.startswith(ON_THE_MACHINE))


def kcat(project, address, settings, *words, **options):
    settings = settings.format(ca=project.folder / "ca.pem", ca_key=project.folder / "ca.key")
    return project.outside("timeout", 60, "kcat", "-b", address, *(f"-X{one}" for one in settings.split()), *words,
                           knows_names=not address.startswith(ON_THE_MACHINE), **options)


def check_producer_and_group(project, address, settings="", topic="orders"):
    def produce():
        return kcat(project, address, settings, "-Xmessage.timeout.ms=5000", "-Pk", "key", "-t", topic,
                    input="hello\n")

    until(lambda: produce().returncode == 0, lambda: produce().stderr)
    read = kcat(project, address, settings, "-G", "billing", "-Xauto.offset.reset=earliest", "-c1", topic)
    assert read.stdout == "hello\n", read.stderr


@pytest.mark.parametrize("name", sorted({path.stem for path in FACTS.glob("*.toml")} - {BROKEN}))
def test_a_public_compose_file_serves_a_producer_and_a_group(images, tmp_path, name):
    facts = tomllib.loads((FACTS / f"{name}.toml").read_text())
    project = Project(facts["services"], images, tmp_path)
    write_files(project, facts)
    address, settings = SECURE_CLIENTS.get(name) or (usual_address(project), "")

    with project:
        topics = ["orders"]
        for container in project.containers.values():
            if "--create" in container.service.get("command", ""):
                assert container.process.wait(120) == 0
                topics = re.findall(r"--topic (\w+)", container.service["command"])
        check_producer_and_group(project, address, settings, topics[0])

        for container in project.containers.values():
            if "healthcheck" in container.service:
                until(container.is_healthy, container.log)
            topics += re.findall(r"(\w+):\d+:\d+",
                                 container.service.get("environment", {}).get("KAFKA_CREATE_TOPICS", ""))
        until(lambda: all(f'topic "{topic}"' in kcat(project, address, settings, "-L").stdout for topic in topics),
              lambda: f"one of {topics} is missing")
        assert all("ERROR" not in container.log() for container in project.containers.values())


def test_a_broker_that_the_controller_cannot_reach_names_the_setting(images, tmp_path):
    """kafka1 is left out: it advertises the port that it listens on, so it serves if it becomes the controller."""
    services = tomllib.loads((FACTS / f"{BROKEN}.toml").read_text())["services"]

    with Project(services, images, tmp_path) as project:
        for name, port in (("kafka2", 9093), ("kafka3", 9094)):
            log = project.containers[name].log
            advice = f"at localhost:{port}, which listens on :9092; correct advertised.listeners"
            until(lambda log=log, advice=advice: advice in log(), log)


def alone(images, folder, **service):
    return Project({"kafka": {"image": "kafka", "ports": ["9092:9092"], **service}}, images, folder)


@pytest.mark.parametrize("target", [
    "/var/lib/kafka", "/var/lib/kafka/data", "/bitnami", "/bitnami/kafka", "/kafka", "/tmp/kafka-logs"])
def test_records_outlive_their_container_on_each_usual_volume(images, tmp_path, target):
    with alone(images, tmp_path, volumes=[f"data:{target}"]) as project:
        container = project.containers["kafka"]
        check_producer_and_group(project, "localhost:9092")
        assert container.execute("id", "-u").stdout == "1000\n"

        assert container.stop() == 0
        container.start()

        until(lambda: "RUNNING" in container.log(), container.log)
        assert kcat(project, "localhost:9092", "", "-C", "-t", "orders", "-c1").stdout == "hello\n"


def test_neither_a_further_volume_nor_log_dir_hides_the_data(images, tmp_path):
    with alone(images, tmp_path, volumes=["data:/var/lib/kafka/data"],
               environment={"KAFKA_LOG_DIR": "/tmp/x"}) as project:
        container = project.containers["kafka"]
        check_producer_and_group(project, "localhost:9092")

        container.stop()
        container.service["volumes"].append("other:/bitnami")
        container.start()

        until(lambda: "RUNNING" in container.log(), container.log)
        assert "orders" in kcat(project, "localhost:9092", "", "-L").stdout


def test_a_node_that_waits_for_zookeeper_can_be_stopped(images, tmp_path):
    with alone(images, tmp_path, environment={"KAFKA_ZOOKEEPER_CONNECT": "localhost:1", "JMX_PORT": "1"}) as project:
        container = project.containers["kafka"]
        until(lambda: "JMX_PORT" in container.log(), container.log)

        assert container.stop() in (130, 143)


def test_the_sample_settings_serve_a_published_port(images, tmp_path):
    script = ("zookeeper-server-start -daemon /etc/kafka/zookeeper.properties && "
              "kafka-server-start /etc/kafka/server-with-zookeeper.properties")

    with alone(images, tmp_path, command=["sh", "-c", script]) as project:
        check_producer_and_group(project, "localhost:9092")
        assert project.containers["kafka"].execute("./bin/zkCli.sh", "ls", "-s", "/").returncode == 0


HEALTH_CHECKS = [
    "./opt/kafka/bin/kafka-topics.sh --list --command-config /opt/bitnami/kafka/config/producer.properties",
    "nc -z localhost 9092", "</dev/tcp/localhost/9092", "ps | grep glasslog", "cub kafka-ready -b localhost:9092 1 20",
    "kafka-topics.sh --bootstrap-server localhost:9092 --list",
    "/opt/bitnami/kafka/bin/kafka-topics.sh --list --bootstrap-server=localhost:9092",
    "/opt/kafka/bin/kafka-broker-api-versions.sh --bootstrap-server localhost:9092",
    "/opt/kafka/bin/kafka-cluster.sh cluster-id --bootstrap-server localhost:9092",
    "kafka-metadata-quorum --bootstrap-server localhost:9092 describe --status"]


def test_the_usual_health_checks_pass(images, tmp_path):
    with alone(images, tmp_path) as project:
        container = project.containers["kafka"]
        until(lambda: "RUNNING" in container.log(), container.log)

        assert [check for check in HEALTH_CHECKS if container.execute("bash", "-c", check).returncode != 0] == []


OF_TESTCONTAINERS = {
    "KAFKA_LISTENERS": "PLAINTEXT://0.0.0.0:9092,BROKER://0.0.0.0:9093", "KAFKA_BROKER_ID": "1",
    "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": "BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
    "KAFKA_INTER_BROKER_LISTENER_NAME": "BROKER", "KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR": "1",
    "KAFKA_LOG_FLUSH_INTERVAL_MESSAGES": str(2**63 - 1), "KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS": "0"}
WITH_KRAFT = {"KAFKA_LISTENERS": "PLAINTEXT://:9092,BROKER://:9093,CONTROLLER://:9094", "KAFKA_NODE_ID": "1",
              "KAFKA_PROCESS_ROLES": "broker,controller", "KAFKA_CONTROLLER_LISTENER_NAMES": "CONTROLLER",
              "KAFKA_CONTROLLER_QUORUM_VOTERS": "1@localhost:9094"}
CONFLUENT = "/etc/confluent/docker"
# The steps of the scripts that the modules copy into the container, and the lines for which they wait.
STARTS = {
    "apache": ({**WITH_KRAFT, "CLUSTER_ID": "4L6g3nShT-eMCtK--X86sw"}, "/etc/kafka/docker/run",
               "Transitioning from RECOVERY to RUNNING"),
    "confluent-with-own-format": (
        WITH_KRAFT,
        f". {CONFLUENT}/bash-config; sed -i /KAFKA_ZOOKEEPER_CONNECT/d {CONFLUENT}/configure; "
        "echo 'kafka-storage format --ignore-formatted -t $(kafka-storage random-uuid) "
        "-c /etc/kafka/kafka.properties' "
        f">> {CONFLUENT}/configure; {CONFLUENT}/configure; {CONFLUENT}/launch", "Kafka Server started"),
    "confluent-with-zookeeper": (
        {"KAFKA_ZOOKEEPER_CONNECT": "localhost:2181"},
        f"echo > {CONFLUENT}/ensure; printf 'clientPort=2181\\ndataDir=/var/lib/zookeeper/data\\n"
        "dataLogDir=/var/lib/zookeeper/log\\n' > zookeeper.properties; "
        f"zookeeper-server-start zookeeper.properties & {CONFLUENT}/run", r"\[KafkaServer id=\d+\] started"),
}


@pytest.mark.parametrize("module", STARTS)
def test_it_starts_as_testcontainers_starts_it(images, tmp_path, module):
    variables, script, line = STARTS[module]
    advertise = "export KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9092,BROKER://$(hostname -i):9093"

    with alone(images, tmp_path, environment=OF_TESTCONTAINERS | variables,
               command=["sh", "-c", f"{advertise}; {script}"]) as project:
        container = project.containers["kafka"]
        until(lambda: re.search(line, container.log()), container.log)

        check_producer_and_group(project, "localhost:9092")


NODE = """process.roles=broker,controller\nnode.id=1\nlog.dirs=data\ncontroller.listener.names=CONTROLLER
listeners=PLAINTEXT://127.0.0.1:{0},CONTROLLER://127.0.0.1:{1}\ncontroller.quorum.voters=1@127.0.0.1:{1}\n"""
FORMAT_AND_START = ("kafka-storage.sh format -t MkU3OEVBNTcwNTJENDM2Qk -c node.properties && "
                    "exec kafka-server-start.sh node.properties")


def first_record(tools, folder):
    """Formats and starts a node. Returns the seconds until it has taken a record, and its resident MiB then."""
    ports = free_ports(2)
    folder.mkdir()
    (folder / "node.properties").write_text(NODE.format(*ports))
    began = time.monotonic()
    node = subprocess.Popen(["sh", "-c", FORMAT_AND_START], cwd=folder, stdout=subprocess.DEVNULL, env={
        **os.environ, "PATH": f"{tools}:{os.environ['PATH']}", "KAFKA_HEAP_OPTS": "-Xms1G -Xmx1G"})
    try:
        until(lambda: is_listening(ports[0]), lambda: "the node does not listen")
        subprocess.run(["kcat", "-b", f"127.0.0.1:{ports[0]}", "-Xtopic.metadata.refresh.interval.ms=20", "-Pt", "t"],
                       input=b"x\n", check=True, timeout=120)
        seconds = time.monotonic() - began
        return seconds, int(re.search(r"VmRSS:\s+(\d+)", Path(f"/proc/{node.pid}/status").read_text())[1]) / 1024
    finally:
        node.kill()
        node.wait()


def is_listening(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def test_size_time_and_memory_beside_kafka(images, tmp_path):
    """Prints the rows of tests/results/release/image.tsv. Kafka's size is that of its jars and of Java."""
    if "KAFKA_PEER" not in os.environ:
        pytest.skip("KAFKA_PEER does not name the folder of an Apache Kafka")
    kafka, root = Path(os.environ["KAFKA_PEER"]), images["kafka"].root
    java = Path(shutil.which("java")).resolve().parent.parent
    for tool in ("kafka-storage.sh", "kafka-server-start.sh"):
        (tmp_path / tool).symlink_to(root / "opt/glasslog/bin/glasslog")

    for name, tools, folders in (("Glasslog", tmp_path, [root]),
                                 ("Apache Kafka", kafka / "bin", [kafka / "lib", java / "lib"])):
        size = sum(one.lstat().st_size for folder in folders for one in folder.rglob("*") if not one.is_dir())
        seconds, mebibytes = zip(*(first_record(tools, tmp_path / f"{name}-{turn}") for turn in range(5)), strict=True)
        print(f"\n{name}\t{size / 1e6:.0f} MB\t{median(seconds):.2f} s\t{median(mebibytes):.0f} MiB")

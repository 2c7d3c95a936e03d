"""The settings of the stores, and the store for S3 against a server that checks signatures: that
of s3_server.py, or the one of --s3."""
import contextlib
import functools
import http.server
import json
import os
import subprocess
import threading
import time

import pytest
from confluent_kafka.admin import ConfigResource, ResourceType
from queues.common import wait_until
from tiered import common, s3_server
from tiered.common import EARLIEST_LOCAL, TIERED, Topic
from tiered.s3_server import S3Server

from harness import topics

SECRET_KEY = "rsm.config.s3.secret.access.key"
STOP_SECONDS = 15  # half of the default of rsm.config.timeout.ms


@pytest.fixture
def without_credentials(monkeypatch):
    """Removes the user's credentials from the environment of the nodes."""
    for name in [name for name in os.environ if name.startswith("AWS_")]:
        monkeypatch.delenv(name)


@contextlib.contextmanager
def written_topic(cluster, settings):
    """(broker, topic): nine records, which leave the local disk as soon as they are copied."""
    broker = cluster(config={**common.broker_config(), **settings})
    topic = Topic(broker.address, "orders", TIERED)
    topic.write(9)
    topic.configure({"local.retention.ms": 1})
    yield broker, topic
    if broker.is_running():
        broker.stop()


def check_round_trip(topic):
    topic.wait_for(EARLIEST_LOCAL, topic.record_count)
    topic.check_records()
    topic.wait_for(topic.timestamp(4), 4)


def check_reports(broker, topic, words):
    """The log explains why nothing is copied, and the records stay on the local disk."""
    wait_until(lambda: words in broker.log_path.read_text(), f"the log does not contain '{words}'")
    topic.check_offsets({EARLIEST_LOCAL: 0})
    topic.check_records()


def check_hides(broker, topic, secret):
    node = ConfigResource(ResourceType.BROKER, "1")
    entries = topic.admin.describe_configs([node])[node].result().values()
    assert not any(secret in str(entry.value) for entry in entries), \
        "DescribeConfigs has the secret"
    assert secret not in broker.log_path.read_text(), "the log has the secret"


@pytest.mark.manual
def test_an_external_server_stores_segments(cluster, options):
    if not options.s3:
        pytest.skip("it needs a server: give --s3")
    endpoint, bucket = options.s3.rsplit("/", 1)
    settings = {"rsm.config.s3.endpoint": endpoint, "rsm.config.s3.bucket": bucket,
                "rsm.config.s3.prefix": topics.unique_name()}
    with written_topic(cluster, settings) as (broker, topic):
        check_round_trip(topic)
        topic.configure({"retention.ms": 1000})
        topic.wait_for(common.EARLIEST, topic.record_count)
        time.sleep(2)  # the objects are deleted after the log start has moved
        assert endpoint not in broker.log_path.read_text(), "the log has an error of the store"
    print("  records were copied, read and deleted")
    wrong = {"rsm.config.s3.access.key.id": os.environ["AWS_ACCESS_KEY_ID"], SECRET_KEY: "wrong"}
    with written_topic(cluster, {**settings, **wrong}) as (broker, topic):
        check_reports(broker, topic, "SignatureDoesNotMatch")
    print("  a wrong secret was rejected")


@pytest.mark.usefixtures("without_credentials")
def test_invalid_settings_of_a_store_are_explained(glasslog, tmp_path):
    bucket = "rsm.config.s3.bucket=b"
    cluster = ["node.id=1", "process.roles=broker", "controller.listener.names=CONTROLLER",
               "controller.quorum.bootstrap.servers=127.0.0.1:1"]
    for words, settings in {
            "not supported in ZooKeeper mode": ["zookeeper.connect=127.0.0.1:1", "broker.id=1"],
            "Java plug-in": ["remote.log.storage.manager.class.name=org.example.Store"],
            "a store that all brokers share": cluster,
            "mount its file system": [f"rsm.config.dir={tmp_path}/missing"],
            "missing is not a directory": [f"rsm.config.dir={tmp_path}/missing", "rsm.config.s3.bucket="],
            "remote.log.reader.threads": ["remote.log.reader.threads=0"],
            "keep only one store": [bucket, f"rsm.config.dir={tmp_path}"],
            "bucket is missing": ["rsm.config.s3.region=eu-west-1"],
            "AWS_SECRET_ACCESS_KEY": [bucket, f"{SECRET_KEY}=hidden"],
            "without a user": [bucket, "rsm.config.s3.endpoint=https://me:hidden@host"],
            "prefix is not valid": [bucket, "rsm.config.s3.prefix=a/../b"]}.items():
        command = [glasslog.path, "broker", "--data", tmp_path / "data"]
        for setting in ("remote.log.storage.system.enable=true", *settings):
            command += ["--set", setting]
        done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=60)
        assert done.returncode == 2 and words in done.stderr and "hidden" not in done.stderr, \
            f"{settings}: exit status {done.returncode}, {done.stderr}"


@pytest.mark.usefixtures("without_credentials")
def test_the_default_store_is_a_directory(cluster):
    with written_topic(cluster, {"rsm.config.dirs": "/misspelled"}) as (broker, topic):
        check_round_trip(topic)
        assert common.objects(broker.scratch / "data-store", topic.name), "data-store is empty"
        log = broker.log_path.read_text()
        assert "did you mean 'rsm.config.dir'?" in log, "a misspelled key is not reported"


@pytest.mark.usefixtures("without_credentials")
def test_faults_of_the_server_are_retried(cluster, tmp_path):
    with S3Server(tmp_path / "faulty") as server:
        server.failure_share, server.delay_seconds_max = 0.1, 0.02
        settings = {**server.settings(), "rsm.config.s3.prefix": "/school/lab.1"}
        with written_topic(cluster, settings) as (broker, topic):
            check_round_trip(topic)
            while server.counts["faults"] < 5:
                topic.write(3)
                check_round_trip(topic)
            assert common.objects(server.root / "school" / "lab.1", topic.name), "no such prefix"
            check_hides(broker, topic, s3_server.SECRET)
            topic.delete()
            wait_until(lambda: not common.objects(server.root, topic.name),
                       lambda: f"the store still has {common.objects(server.root, topic.name)}")
        print(f"  {dict(server.counts)}")


@pytest.mark.usefixtures("without_credentials")
def test_https_needs_a_trusted_certificate(cluster, tmp_path):
    """With the bucket in the host name, and temporary credentials from the environment."""
    files = tmp_path / "s3.crt", tmp_path / "s3.key"
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=s3",
                    "-addext", "subjectAltName=DNS:*.s3.localhost", "-out", files[0],
                    "-keyout", files[1]], capture_output=True, check=True)
    with S3Server(tmp_path / "https", files) as server:
        server.token = "a+temporary/token=="
        os.environ.update(AWS_ACCESS_KEY_ID=s3_server.KEY_ID, AWS_REGION=s3_server.REGION,
                          AWS_SECRET_ACCESS_KEY=s3_server.SECRET, AWS_SESSION_TOKEN=server.token)
        settings = {"rsm.config.s3.endpoint": server.url, "rsm.config.s3.bucket": s3_server.BUCKET,
                    "rsm.config.s3.addressing": "host"}
        with written_topic(cluster, settings) as (broker, topic):
            check_reports(broker, topic, "certificate")
        assert not server.counts, f"a server without a trusted certificate got {server.counts}"
        with written_topic(cluster, {**settings, "rsm.config.s3.ca.file": files[0]}) as (_, topic):
            check_round_trip(topic)
        assert server.counts["host"] and not server.counts["path"], f"requests: {server.counts}"


@pytest.mark.usefixtures("without_credentials")
def test_rejected_requests_are_reported(cluster, tmp_path):
    with S3Server(tmp_path / "strict") as server:
        for code, wrong in (("SignatureDoesNotMatch", {SECRET_KEY: "another-secret"}),
                            ("NoSuchBucket", {"rsm.config.s3.bucket": "another"})):
            settings = {**server.settings(), **wrong}
            with written_topic(cluster, settings) as (broker, topic):
                check_reports(broker, topic, code)
                check_hides(broker, topic, settings[SECRET_KEY])
        assert not list(server.root.iterdir()), "a rejected request has stored an object"


@pytest.mark.usefixtures("without_credentials")
def test_a_hanging_server_does_not_block_the_broker(cluster, tmp_path):
    with S3Server(tmp_path / "hanging") as server:
        server.is_responding.clear()
        with written_topic(cluster, server.settings()) as (broker, _):
            wait_until(lambda: server.counts["PUT"], "no upload begins")
            began = time.monotonic()
            broker.stop()
            assert time.monotonic() - began < STOP_SECONDS, "the stop waits for the store"
        settings = {**server.settings(), "rsm.config.timeout.ms": 300}
        with written_topic(cluster, settings) as (broker, topic):
            check_reports(broker, topic, "has not responded for 300 ms")
            server.is_responding.set()
            check_round_trip(topic)


@pytest.mark.usefixtures("without_credentials")
@pytest.mark.parametrize("source", ["profile", "container"])
def test_temporary_credentials_are_renewed(cluster, tmp_path, monkeypatch, source):
    server = cluster.enter(S3Server(tmp_path / "store"))

    def issue(token):
        (tmp_path / "profile").write_text(
            f"[default]\naws_access_key_id = {s3_server.KEY_ID}\naws_secret_access_key = {s3_server.SECRET}\n"
            f"aws_session_token = {token}\n[other]\naws_access_key_id = wrong\n")
        (tmp_path / "container").write_text(json.dumps(
            {"AccessKeyId": s3_server.KEY_ID, "SecretAccessKey": s3_server.SECRET, "Token": token}))
        server.token = token

    settings = {key: value for key, value in server.settings().items() if "access" not in key}
    if source == "profile":
        settings["rsm.config.s3.credentials.file"] = tmp_path / "profile"
    else:
        files = functools.partial(http.server.SimpleHTTPRequestHandler, directory=tmp_path)
        agent = http.server.HTTPServer(("127.0.0.1", 0), files)
        threading.Thread(target=agent.serve_forever, daemon=True).start()
        monkeypatch.setenv("AWS_CONTAINER_CREDENTIALS_FULL_URI", f"http://127.0.0.1:{agent.server_port}/container")
    issue("morning")
    with written_topic(cluster, settings) as (broker, topic):
        check_round_trip(topic)
        issue("evening")
        topic.write(3)
        check_round_trip(topic)
        check_hides(broker, topic, s3_server.SECRET)


@pytest.mark.usefixtures("without_credentials")
def test_wrong_credentials_show_at_the_start(cluster, tmp_path):
    server = cluster.enter(S3Server(tmp_path / "store"))
    broker = cluster(config={**common.broker_config(), **server.settings(), SECRET_KEY: "wrong"})
    broker.logged("cannot use the store.*SignatureDoesNotMatch")

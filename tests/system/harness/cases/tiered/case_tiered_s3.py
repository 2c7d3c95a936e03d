"""The settings of the stores, and the store for S3 against a server that checks signatures: that
of s3_server.py, or the one of --s3."""
import contextlib
import os
import subprocess
import time

from confluent_kafka.admin import ConfigResource, ResourceType

from harness.cases.queues.common import wait_until
from harness.cases.tiered import common, s3_server
from harness.cases.tiered.common import EARLIEST_LOCAL, TIERED, Topic
from harness.cases.tiered.s3_server import S3Server
from harness.outcome import check, say

SECRET_KEY = "rsm.config.s3.secret.access.key"
STOP_SECONDS = 15  # half of the default of rsm.config.timeout.ms


def run(session):
    if session.options.s3:
        return external(session)
    for name in [name for name in os.environ if name.startswith("AWS_")]:
        del os.environ[name]
    for part in (rejected_settings, default_directory, faulty_server, https, rejected_requests,
                 hanging_server):
        began = time.monotonic()
        part(session)
        say(f"  {part.__name__}: {time.monotonic() - began:.1f} s")
    return None


@contextlib.contextmanager
def written_topic(session, settings):
    """(broker, topic): nine records, which leave the local disk as soon as they are copied."""
    with session.own_broker({**common.broker_config(), **settings}) as broker:
        topic = Topic(broker.address, "orders", TIERED)
        topic.write(9)
        topic.configure({"local.retention.ms": 1})
        yield broker, topic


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
    check(not any(secret in str(entry.value) for entry in entries), "DescribeConfigs has the secret")
    check(secret not in broker.log_path.read_text(), "the log has the secret")


def external(session):
    endpoint, bucket = session.options.s3.rsplit("/", 1)
    settings = {"rsm.config.s3.endpoint": endpoint, "rsm.config.s3.bucket": bucket,
                "rsm.config.s3.prefix": session.topic_name()}
    with written_topic(session, settings) as (broker, topic):
        check_round_trip(topic)
        topic.configure({"retention.ms": 1000})
        topic.wait_for(common.EARLIEST, topic.record_count)
        time.sleep(2)  # the objects are deleted after the log start has moved
        check(endpoint not in broker.log_path.read_text(), "the log has an error of the store")
    say("  records were copied, read and deleted")
    wrong = {"rsm.config.s3.access.key.id": os.environ["AWS_ACCESS_KEY_ID"], SECRET_KEY: "wrong"}
    with written_topic(session, {**settings, **wrong}) as (broker, topic):
        check_reports(broker, topic, "SignatureDoesNotMatch")
    say("  a wrong secret was rejected")


def rejected_settings(session):
    bucket = "rsm.config.s3.bucket=b"
    cluster = ["node.id=1", "process.roles=broker", "controller.listener.names=CONTROLLER",
               "controller.quorum.bootstrap.servers=127.0.0.1:1"]
    for words, settings in {
            "not supported in ZooKeeper mode": ["zookeeper.connect=127.0.0.1:1", "broker.id=1"],
            "Java plug-in": ["remote.log.storage.manager.class.name=org.example.Store"],
            "a store that all brokers share": cluster,
            "mount its file system": [f"rsm.config.dir={session.scratch}/missing"],
            "keep only one store": [bucket, f"rsm.config.dir={session.scratch}"],
            "bucket is missing": ["rsm.config.s3.region=eu-west-1"],
            "AWS_SECRET_ACCESS_KEY": [bucket, f"{SECRET_KEY}=hidden"],
            "without a user": [bucket, "rsm.config.s3.endpoint=https://me:hidden@host"],
            "prefix is not valid": [bucket, "rsm.config.s3.prefix=a/../b"]}.items():
        command = [session.options.broker_bin, "broker", "--data", session.scratch / "data"]
        for setting in ("remote.log.storage.system.enable=true", *settings):
            command += ["--set", setting]
        done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=60)
        check(done.returncode == 2 and words in done.stderr and "hidden" not in done.stderr,
              f"{settings}: exit status {done.returncode}, {done.stderr}")


def default_directory(session):
    with written_topic(session, {"rsm.config.dirs": "/misspelled"}) as (broker, topic):
        check_round_trip(topic)
        check(common.objects(broker.scratch / "data-store", topic.name), "data-store is empty")
        log = broker.log_path.read_text()
        check("did you mean 'rsm.config.dir'?" in log, "a misspelled key is not reported")


def faulty_server(session):
    with S3Server(session.scratch / "faulty") as server:
        server.failure_share, server.delay_seconds_max = 0.1, 0.02
        settings = {**server.settings(), "rsm.config.s3.prefix": "/school/lab.1"}
        with written_topic(session, settings) as (broker, topic):
            check_round_trip(topic)
            while server.counts["faults"] < 5:
                topic.write(3)
                check_round_trip(topic)
            check(common.objects(server.root / "school" / "lab.1", topic.name), "no such prefix")
            check_hides(broker, topic, s3_server.SECRET)
            topic.delete()
            wait_until(lambda: not common.objects(server.root, topic.name),
                       lambda: f"the store still has {common.objects(server.root, topic.name)}")
        say(f"  {dict(server.counts)}")


def https(session):
    """With the bucket in the host name, and temporary credentials from the environment."""
    files = session.scratch / "s3.crt", session.scratch / "s3.key"
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=s3",
                    "-addext", "subjectAltName=DNS:*.s3.localhost", "-out", files[0],
                    "-keyout", files[1]], capture_output=True, check=True)
    with S3Server(session.scratch / "https", files) as server:
        server.token = "a+temporary/token=="
        os.environ.update(AWS_ACCESS_KEY_ID=s3_server.KEY_ID, AWS_REGION=s3_server.REGION,
                          AWS_SECRET_ACCESS_KEY=s3_server.SECRET, AWS_SESSION_TOKEN=server.token)
        settings = {"rsm.config.s3.endpoint": server.url, "rsm.config.s3.bucket": s3_server.BUCKET,
                    "rsm.config.s3.addressing": "host"}
        with written_topic(session, settings) as (broker, topic):
            check_reports(broker, topic, "certificate")
        check(not server.counts, f"a server without a trusted certificate got {server.counts}")
        with written_topic(session, {**settings, "rsm.config.s3.ca.file": files[0]}) as (_, topic):
            check_round_trip(topic)
        check(server.counts["host"] and not server.counts["path"], f"requests: {server.counts}")


def rejected_requests(session):
    with S3Server(session.scratch / "strict") as server:
        for code, wrong in (("SignatureDoesNotMatch", {SECRET_KEY: "another-secret"}),
                            ("NoSuchBucket", {"rsm.config.s3.bucket": "another"})):
            settings = {**server.settings(), **wrong}
            with written_topic(session, settings) as (broker, topic):
                check_reports(broker, topic, code)
                check_hides(broker, topic, settings[SECRET_KEY])
        check(not list(server.root.iterdir()), "a rejected request has stored an object")


def hanging_server(session):
    with S3Server(session.scratch / "hanging") as server:
        server.is_responding.clear()
        with written_topic(session, server.settings()) as (broker, _):
            wait_until(lambda: server.counts["PUT"], "no upload begins")
            began = time.monotonic()
            broker.stop()
            check(time.monotonic() - began < STOP_SECONDS, "the stop waits for the store")
        settings = {**server.settings(), "rsm.config.timeout.ms": 300}
        with written_topic(session, settings) as (broker, topic):
            check_reports(broker, topic, "has not responded for 300 ms")
            server.is_responding.set()
            check_round_trip(topic)

"""The names of Kafka's tools, beyond the lines of test_tutorials.py."""
import re
import signal
import subprocess
import time

import pytest

from harness.place import ROOT
from harness.ports import free_port
from harness.protocol.requests import Peer
from harness.waiting import eventually
from harness.zookeeper.zookeeper_server import Server

pytestmark = [pytest.mark.quick, pytest.mark.timeout(240)]


@pytest.fixture
def broker(cluster):
    return cluster(config={"group.initial.rebalance.delay.ms": 0, "offsets.topic.num.partitions": 1})


@pytest.fixture
def tool(broker, terminal):
    """Returns the standard output of a tool."""
    return lambda line, **options: terminal.stdout(f"kafka-{line} --bootstrap-server {broker.address}", **options)


def test_a_name_with_a_dot_deletes_only_its_own_topic(tool):
    for name in ("a.b", "a-b", "c1", "c2"):
        tool(f"topics --create --topic {name}")

    tool("topics --delete --topic a.b")
    tool("topics --delete --topic a.b --if-exists")
    assert tool("topics --list") == "a-b\nc1\nc2\n"
    tool("topics --delete --topic c.*")
    assert tool("topics --list") == "a-b\n"
    assert "Error while executing topic command" in tool("topics --delete --topic c.*", code=1)


def test_records_keep_their_headers_keys_and_partitions(tool):
    tool("topics --create --topic t --partitions 2")
    tool("console-producer --topic t --property parse.key=true --property parse.headers=true --property null.marker=- "
         "--producer-property partitioner.class=RoundRobinPartitioner", input="h:1,i:2\tk\tv\nh:3\tk\t-\n")

    printed = tool("console-consumer --topic t --from-beginning --max-messages 2 --property print.key=true "
                   "--property print.headers=true --property print.partition=true --property key.separator=/")

    assert sorted(printed.splitlines()) == ["Partition:0/h:1,i:2/k/v", "Partition:1/h:3/k/null"]
    assert tool("get-offsets --topic-partitions t:1-1") == ""
    assert tool("console-consumer --topic t --partition 0 --offset 0 --max-messages -1 --timeout-ms 1000 "
                "--consumer-property session.timeout.ms=45000 --consumer-property auto.offset.reset=earliest") == "v\n"
    assert tool("get-offsets --topic-partitions t:1-2 --time earliest") == "t:1:0\n"


def test_a_line_without_its_key_stops_the_producer(tool):
    producer = "console-producer --topic t --property parse.key=true --property key.separator=:"

    tool(producer, input="k:first\nsecond\nk:third\n", code=1)
    tool(producer + " --property ignore.error=true", input="fourth\n")

    assert tool("console-consumer --topic t --from-beginning --max-messages 2") == "first\nfourth\n"


def test_a_malformed_header_stops_the_producer(tool):
    producer = "console-producer --topic t --property parse.headers=true --property null.marker=NULL"

    tool(producer, input="a:1,b\tno sign\n", code=1)
    tool(producer + " --property ignore.error=true", input="NULL:1\tno name\n", code=1)
    tool(producer + " --property ignore.error=true", input="a:1,b\taccepted\n")

    assert tool("console-consumer --topic t --from-beginning --max-messages 1") == "accepted\n"


def test_lines_are_read_as_kafkas_producer_reads_them(tool):
    producer = ("console-producer --topic t --property parse.key=true --property key.separator=: "
                "--property parse.headers=true --property headers.delimiter=| --property null.marker=NULL")

    tool(producer, input="h:1|k:NULL\r\nNULL|NULL:v\r\n")
    tool(producer, input="k:without headers\n", code=1)

    assert tool("console-consumer --whitelist t,u --from-beginning --max-messages 2 --property print.key=true "
                "--property print.headers=true") == "h:1\tk\tnull\nNO_HEADERS\tnull\tv\n"


def test_a_file_names_the_brokers_and_an_option_overrides_it(broker, terminal):
    (terminal.folder / "client").write_text(f"bootstrap.servers={broker.address}\ncompression.type=none\n")

    said = terminal("kafka-console-producer --topic t --producer.config client --compression-codec --batch-size 0 "
                    "--retry-backoff-ms 5", input="x" * 1000)

    assert "--retry-backoff-ms has no effect" in said
    assert "gzip" in terminal("dump", *broker.scratch.rglob("t-0/*.log"))


def test_a_property_for_the_wrong_part_has_no_effect(tool):
    tool("console-producer --topic t", input="a\n")

    tool("console-consumer --topic t --from-beginning --max-messages 1 --property group.id=billing "
         "--consumer-property value.deserializer=my.Deserializer")

    assert "billing" not in tool("consumer-groups --list")


def test_topics_are_changed_and_refused_as_scripts_expect(tool):
    tool("topics --create --topic t --partitions 010 --config retention.bytes=5")

    tool("topics --alter --topic t --config retention.ms=1000 --delete-config retention.bytes")
    tool("configs --alter --topic t --add-config 'segment.ms = 7000'")

    described = tool("topics --describe --topic t")
    assert all(part in described for part in ("PartitionCount: 10", "retention.ms=1000", "segment.ms=7000"))
    assert "retention.bytes" not in described
    assert "Topic 't' already exists." in tool("topics --create --topic t", code=1)
    assert "Topic 'u' does not exist as expected" in tool("topics --delete --topic u", code=1)


@pytest.fixture
def by_name(broker, spawn):
    """Starts a tool that has to look up the name of its broker, which takes a further thread."""
    address = broker.address.replace("127.0.0.1", "localhost")
    return lambda line, **options: spawn(*f"kafka-{line} --bootstrap-server {address}".split(), **options)


def test_an_interrupted_consumer_commits_and_leaves(tool, by_name):
    tool("console-producer --topic t", input="a\n")
    consumer = by_name("console-consumer --topic t --group g --from-beginning")
    assert consumer.stdout.readline() == "a\n"

    consumer.send_signal(signal.SIGINT)

    assert consumer.wait() == 130
    assert tool("consumer-groups --describe --group g").split()[-6:] == ["1", "1", "0", "-", "-", "-"]


def test_an_interrupted_producer_sends_its_last_batch(tool, by_name):
    tool("topics --create --topic t")
    producer = by_name("console-producer --topic t --timeout 60000 --batch-size 1000", stdin=subprocess.PIPE)
    producer.stdin.write(("x" * 600 + "\n") * 2)
    producer.stdin.flush()
    eventually(lambda: tool("get-offsets --topic t") == "t:0:1\n", "the full batch is not sent")

    producer.terminate()

    assert producer.wait() == 130
    assert tool("get-offsets --topic t") == "t:0:2\n"


def test_a_signal_ends_zookeepers_shell_at_its_prompt(cluster, spawn):
    shell = spawn("zookeeper-shell", cluster(kind=Server).address, stdin=subprocess.PIPE)
    assert any("SyncConnected" in line for line in shell.stdout)

    shell.terminate()

    assert shell.wait(30) == -signal.SIGTERM


def test_a_consumer_leaves_when_both_its_outputs_are_closed(tool, by_name):
    tool("console-producer --topic t", input="a\n")
    consumer = by_name("console-consumer --topic t --group g --from-beginning", stderr=subprocess.STDOUT)
    assert "a\n" in consumer.stdout

    consumer.stdout.close()
    tool("console-producer --topic t", input="b\n")

    assert consumer.wait() == 1
    assert "Empty" in tool("consumer-groups --describe --group g --state")


@pytest.mark.parametrize(("sample", "quorum"), [("server", "--standalone"), ("kraft/server", "")])
def test_the_sample_settings_serve_groups_and_transactions(terminal, spawn, sample, quorum):
    ports, file = {"9092": free_port(), "9093": free_port()}, terminal.folder / "server.properties"
    text = (ROOT / f"cmake/release/config/{sample}.properties").read_text()
    text = text.replace("${XDG_STATE_HOME}", str(terminal.folder))
    file.write_text(re.sub("909[23]", lambda port: str(ports[port[0]]), text))
    terminal(f"kafka-storage format {quorum} -t NqnEdODVKkiLTfJvqd1uqQ== -c", file)

    assert any("RUNNING" in line for line in spawn("kafka-server-start", file, stderr=subprocess.DEVNULL).stdout)

    glasslog = terminal.at(f"localhost:{ports['9092']}")
    glasslog("produce t --create-topic --transactional-id till", input="a\n")
    assert glasslog.stdout("consume t --group g --from-beginning -n 1 --timeout 60000") == "a\n"


@pytest.mark.parametrize("option", ["--bootstrap-server", "--zookeeper"])
def test_a_tool_says_at_once_that_no_server_runs(spawn, option):
    waiting = spawn("kafka-topics", "--list", option, "127.0.0.1:1")

    assert "Connection refused" in waiting.stderr.readline()
    with pytest.raises(subprocess.TimeoutExpired):
        waiting.wait(1)


def test_offsets_move_only_where_and_when_they_are_told(tool):
    tool("topics --create --topic t --partitions 2")
    tool("console-producer --topic t --producer-property partitioner.class=RoundRobinPartitioner", input="a\nb\n")

    def reset(words, **options):
        rows = tool(f"consumer-groups --reset-offsets --group g {words}", **options).splitlines()[2:]
        return [tuple(row.split()[2:]) for row in rows]

    assert reset("--topic t:1 --to-latest --execute") == [("1", "1")]
    assert reset("--all-topics --by-duration PT1H") == [("1", "0")]
    now = time.strftime("%Y-%m-%dT%H:%M:%S.000", time.gmtime())
    assert reset(f"--all-topics --to-datetime {now}+03:00 --dry-run") == [("1", "0")]
    assert reset(f"--all-topics --to-datetime {now}-03:00 --dry-run") == [("1", "1")]
    assert reset("--all-topics --to-earliest --dry-run --execute", code=1) == []
    tool("consumer-groups --delete-offsets --group g", code=1)
    assert reset("--all-topics --to-current") == [("1", "1")]
    tool("consumer-groups --delete-offsets --group g --topic t:", code=1)
    assert tool("consumer-groups --delete-offsets --group g --topic t:1").splitlines() == [
        "Request succeeded for deleting offsets from group g.", "",
        "TOPIC           PARTITION  STATUS         ", "t               1          Successful     "]


def test_a_group_with_an_empty_id_is_described(broker, tool):
    tool("topics --create --topic t")
    assert Peer(broker).commit("", "t", 0) == 0

    assert re.search(r" t +0 +0 ", tool("consumer-groups --describe --all-groups"))


def test_quotas_passwords_and_lists_are_set_and_described(tool):
    tool("configs --alter --user u --add-config SCRAM-SHA-256=[iterations=8192,password=x],producer_byte_rate=1024")
    tool("configs --alter --entity-type users --entity-name u --entity-type clients --entity-default "
         "--add-config consumer_byte_rate=20000000")
    tool("topics --create --topic t")
    tool("configs --alter --topic t --add-config cleanup.policy=[compact,delete]")

    assert sorted(tool("configs --describe --entity-type users").splitlines()) == [
        "Quota configs for user-principal 'u' are producer_byte_rate=1024.0",
        "Quota configs for user-principal 'u', the default client-id are consumer_byte_rate=2.0E7",
        "SCRAM credential configs for user-principal 'u' are SCRAM-SHA-256=iterations=8192"]
    assert "  cleanup.policy=compact,delete sensitive=false" in tool("configs --describe --topic t")


def test_added_and_deleted_settings_are_one_change(tool):
    tool("topics --create --topic t --config min.compaction.lag.ms=5000")

    tool("configs --alter --topic t --add-config max.compaction.lag.ms=1000 --delete-config min.compaction.lag.ms")
    tool("configs --alter --topic t --add-config retention.ms=-1 --delete-config retention.ms", code=1)
    tool("configs --alter --user bob --add-config producer_byte_rate=5 --delete-config consumer_rate", code=1)

    assert re.findall(r"^  (\S+)", tool("configs --describe --topic t"), re.M) == ["max.compaction.lag.ms=1000"]
    assert tool("configs --describe --user bob") == ""


@pytest.mark.parametrize(("line", "reason"), [
    ("kafka-topics.sh --create --topc t", "did you mean --topic?"),
    ("kafka-configs --describe --broker 1 --bootstrap-controller h:1", "expected --bootstrap-server"),
    ("kafka-configs --alter --user u --add-config SCRAM-SHA-256=[password=x] --bootstrap-controller h:1",
     "only brokers"),
    ("kafka-acls.sh --list", "use: glasslog acl"),
    ("kafka-topics --alter --topic t --config a=b --partitions 2", "no --partitions"),
    ("kafka-consumer-groups --reset-offsets --group g --all-topics --shift-by '' --execute", "not a valid number"),
    ("kafka-topics --create --topic t --partitions ''", "not a valid number"),
    ("kafka-get-offsets --topic-partitions t:x-y", "'x-y' is not a number"),
    ("kafka-configs --alter --entity-type users --entity-name u --client c --add-config SCRAM-SHA-256=[password=x]",
     "a user alone"),
    ("kafka-console-consumer --topic t --offset 1", "--partition N"),
    ("kafka-topics --topic t", "one of --create, --list"),
    ("kafka-topics --list --bootstrap-server", "needs a value"),
    ("kafka-console-consumer --topic t --formatter my.Formatter", "needs Java"),
    ("kafka-configs --alter --user '' --add-config producer_byte_rate=1", "--user is empty"),
    ("kafka-consumer-groups --reset-offsets --group g --to-latest --execute", "--all-topics"),
    ("kafka-consumer-groups --reset-offsets --group g --all-topics --to-latest --execute=false", "takes no value"),
    ("kafka-configs --alter --entity-type topics --add-config a=b", "--entity-name")])
def test_a_line_that_cannot_be_followed_is_refused(terminal, line, reason):
    assert reason in terminal(line, code=1)


@pytest.mark.parametrize(("line", "meant"), [
    ("topic --create --topic u", "glasslog topic create --topic u"),
    ("group --list", "glasslog group list"),
    ("produce t --broker-list h:1", "glasslog produce t --bootstrap-server h:1"),
    ("produce t --property parse.key=true --property key.separator=:", "glasslog produce t --key-separator :"),
    ("consume t --property print.key=true", "glasslog consume t --print-key"),
    ("config --alter --entity-type topics --entity-name t --add-config a=b", "glasslog config set a=b --topic t")])
def test_our_commands_answer_kafkas_spellings_with_their_own(terminal, line, meant):
    assert terminal(line, code=2).endswith(f"here, write: {meant}\n")


def test_no_message_repeats_a_password(terminal):
    assert "hunter" not in terminal("config --alter --entity-type brokers --entity-name 1 "
                                    "--add-config ssl.keystore.password=hunter", code=2)
    assert "hunter" not in terminal(
        "kafka-configs --alter --user u --add-config SCRAM-SHA-256=[password=a,hunter]", code=1)


def test_a_second_name_is_not_another_group_to_delete(terminal):
    assert "unexpected argument orders" in terminal("group delete billing orders", code=2)


def test_partitions_are_added(broker, terminal):
    glasslog = terminal.at(broker.address)
    glasslog("topic create t")

    assert "topic t has 3 partitions" in glasslog("topic alter t --partitions 3")
    assert "INVALID_PARTITIONS" in glasslog("topic alter t --partitions 2", code=1)

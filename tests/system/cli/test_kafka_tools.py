"""The names of Kafka's tools, beyond the lines of test_tutorials.py."""
import subprocess

import pytest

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


@pytest.mark.parametrize("option", ["--bootstrap-server", "--zookeeper"])
def test_a_tool_says_at_once_that_no_server_runs(terminal, option):
    line = [terminal.program, "kafka-topics", "--list", option, "127.0.0.1:1"]
    with subprocess.Popen(line, stderr=subprocess.PIPE, text=True) as waiting:
        assert "Connection refused" in waiting.stderr.readline()
        with pytest.raises(subprocess.TimeoutExpired):
            waiting.wait(1)
        waiting.kill()


def test_offsets_move_only_where_and_when_they_are_told(tool):
    tool("topics --create --topic t --partitions 2")
    tool("console-producer --topic t --producer-property partitioner.class=RoundRobinPartitioner", input="a\nb\n")

    def reset(words, **options):
        rows = tool(f"consumer-groups --reset-offsets --group g {words}", **options).splitlines()[2:]
        return [tuple(row.split()[2:]) for row in rows]

    assert reset("--topic t:1 --to-latest --execute") == [("1", "1")]
    assert reset("--all-topics --by-duration PT1H") == [("1", "0")]
    assert reset("--all-topics --to-datetime 2001-01-01T00:00:00.000-03:00 --dry-run") == [("1", "0")]
    assert reset("--all-topics --to-earliest --dry-run --execute", code=1) == []
    tool("consumer-groups --delete-offsets --group g", code=1)
    assert reset("--all-topics --to-current") == [("1", "1")]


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


@pytest.mark.parametrize(("line", "reason"), [
    ("kafka-topics.sh --create --topc t", "did you mean --topic?"),
    ("kafka-acls.sh --list", "use: glasslog acl"),
    ("kafka-topics --alter --topic t --config a=b", "kafka-configs --alter"),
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

"""What the commands report about a queue and a tiered topic, also after mistakes."""
import pytest

from harness.terminal import lines

pytestmark = pytest.mark.timeout(180)


def test_share_groups_and_consumer_groups_are_distinguished(terminal, cluster):
    client = terminal.at(cluster(config={
        "offsets.topic.num.partitions": 1,
        "share.coordinator.state.topic.num.partitions": 1}).bootstrap())
    client("topic create jobs")
    client("produce jobs", input="poison\n")
    reset = "--topic jobs --to-earliest --execute"

    assert "creates it as a share group" in client(f"group reset workers --share {reset}")
    records = client("consume jobs --share workers --acknowledge release --json -n 2")
    assert '"offset":0,"delivery_count":2,' in records
    assert "--share for a share group" in client("consume jobs --group workers", code=1)

    assert "creates it as a consumer group" in client(f"group reset readers {reset}")
    assert "a group of another kind has this name" in client("consume jobs --share readers", code=1)


def test_the_tiers_of_a_topic_and_a_missing_store_are_reported(terminal, cluster):
    node = cluster(arguments=[
        "--reactors", "1", "--set", "remote.log.storage.system.enable=true",
        "--set", "remote.log.manager.task.interval.ms=100",
        "--set", "log.retention.check.interval.ms=100"])
    client = terminal.at(node.address)
    node.logged("the store of tiered storage is.*data-store")

    client("topic create events --config remote.storage.enable=true")
    client("produce events", input=lines([1, 2, 3]))
    client.soon("-             0-2", "topic describe events")
    client("config set --topic events local.retention.ms=1")
    client.soon("0-2           -", "topic describe events")
    client.soon('"last_copied": 2', "topic describe events --json")
    client("group reset workers --share --topic events --to-earliest --execute")

    node.stop()
    assert (node.data / ".kafka_cleanshutdown").exists()
    node.arguments = ["--reactors", "1"]
    node.start()
    node.logged("topic events is tiered, but this broker has no store")
    client.soon("KAFKA_STORAGE_ERROR: events-0",
                "consume events --from-beginning -n 1 --timeout 1000", code=1)
    assert "KAFKA_STORAGE_ERROR" in client("consume events --from-beginning --timeout 2000", code=1)
    assert "KAFKA_STORAGE_ERROR" in client("consume events --share workers --timeout 12000", code=1)
    node.stop()
    assert (node.data / ".kafka_cleanshutdown").exists()

"""All nodes are killed, and the last leader returns with an old copy of its directory."""
import shutil

from storage.test_sick_disks import create, isr, produce

from harness.waiting import eventually

CONFIG = {"glasslog.durable.acks": "true", "min.insync.replicas": 2}


def test_the_most_complete_log_leads_after_all_were_killed(cluster):
    nodes = cluster(["controller", "broker", "broker", "broker"], CONFIG)
    leader, *followers = nodes.brokers()
    create(nodes, "orders", [2, 3, 4])
    produce(nodes, "orders")
    old = leader.scratch / "old"
    leader.pause()
    shutil.copytree(leader.data / "orders-0", old)
    leader.resume()
    for _ in range(2):
        produce(nodes, "orders")

    for node in followers:
        node.kill()
    eventually(lambda: isr(leader, "orders") == [2], "the followers stay in the ISR")
    leader.kill()
    shutil.rmtree(leader.data / "orders-0")
    old.rename(leader.data / "orders-0")
    for node in nodes.brokers():
        node.start()

    nodes.wait_until_in_sync("orders")
    assert nodes.run("consume", "orders", "--from-beginning", "-e").stdout == "a record\n" * 3

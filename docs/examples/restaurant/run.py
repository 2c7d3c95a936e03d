"""A restaurant's orders use up its stock, and each crate is reordered exactly once."""
import random
import re
import sys
from collections import Counter
from pathlib import Path

from confluent_kafka import Consumer, KafkaException
from pantry import CRATE, MINIMUM, RECIPES, load

from kit.example import run
from kit.sender import Sender, pairs

ORDER_COUNT = 3000
HANG_AT = 20


def expected_supplies(dishes):
    """The crates to reorder and the final stock, by division instead of order by order."""
    used = Counter()
    for dish in dishes:
        used.update(RECIPES[dish])
    crates = {name: (grams + MINIMUM - 1) // CRATE for name, grams in used.items()}
    stock = {name: (1 + crates[name]) * CRATE - grams for name, grams in used.items()}
    return {name: count for name, count in crates.items() if count}, stock


def final_state(example, orders):
    """Waits until the pantry has committed the last order."""
    consumer = Consumer(example.settings({"group.id": f"pantry-{orders}"}))

    def probe():
        try:
            offset, state = load(consumer, orders)
        except KafkaException:  # the group's coordinator is moving
            return None
        return offset == ORDER_COUNT and state
    return example.wait("the last order", probe)


def main(example):
    example.start_cluster()
    orders, reorders = example.unique("orders"), example.unique("reorders")
    example.create_topic(orders, partitions=1)
    example.create_topic(reorders, partitions=1)
    command = [sys.executable, Path(__file__).with_name("pantry.py"), example.servers, orders, reorders]
    dishes = random.Random(1).choices(list(RECIPES), k=ORDER_COUNT)
    tickets = [(f"table-{number % 12 + 1}", dish) for number, dish in enumerate(dishes)]
    waiter = Sender(example, orders)

    def report(pantry, pattern):
        line = example.wait(pantry.name, lambda: re.search(f"{pattern}.*\n", pantry.output()))
        example.say(f"the pantry {line[0].strip()}")

    pantry = example.start("pantry-1", [*command, HANG_AT])
    example.say(f"guests order {', '.join(RECIPES)}")
    waiter.send(tickets[:1000], seconds=2)
    report(pantry, "hangs")
    pantry.kill()
    example.say("kill -9 of the pantry: that reorder is in the log, but its transaction is open")
    report(example.start("pantry-2", command), "starts")

    waiter.send(tickets[1000:2000], seconds=2)
    example.kill_leader(reorders)
    waiter.send(tickets[2000:], seconds=2)
    state = final_state(example, orders)

    def read(isolation):
        reader, last = example.reader(reorders, isolation), str(state["reorders"]).encode()
        example.wait("the last reorder", lambda: last in (record.value() for record in reader.poll()))
        return pairs(reader.read_all())
    copies = [number for _, number in read("read_uncommitted")].count(str(HANG_AT))
    example.check(f"the log has reorder {HANG_AT} more than once", copies > 1, True)
    crates, stock = expected_supplies(dishes)
    received = read("read_uncommitted" if example.options.read_uncommitted else "read_committed")
    example.check("crates that the supplier sends", dict(Counter(name for name, _ in received)), crates)
    example.check(f"grams in stock after {ORDER_COUNT} orders", state["stock"], stock)


def add_options(parser):
    parser.add_argument("--read-uncommitted", action="store_true",
                        help="the supplier also reads aborted reorders, so that a check fails")


run(main, __doc__, add_options)

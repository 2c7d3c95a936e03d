"""Kafka Streams adds up sales exactly once, while an instance and a broker are killed."""
from pathlib import Path

from kit import engines
from kit.example import run
from kit.shop import Sales


def main(example):
    program = engines.streams(Path(__file__).with_name("StreamsTotals.java"))
    example.start_cluster()
    sales = Sales(example)
    # Transactions of a second, instead of 0.1: the kill almost always interrupts one.
    settings = {"streams.commit.interval.ms": 1000}
    if example.options.at_least_once:
        settings = {"streams.processing.guarantee": "at_least_once"}
    first, second = (program.start(example, name, [sales.input, sales.output], settings)
                     for name in ("instance-1", "instance-2"))

    example.wait("both instances", lambda: len(engines.tasks(first)) == len(engines.tasks(second)) > 0)
    all_tasks = sorted(engines.tasks(first) + engines.tasks(second))
    for instance in (first, second):
        example.say(f"{instance.name} runs the tasks {' '.join(engines.tasks(instance))}")
    sales.sell(0.2)
    sales.wait()

    sales.sell(0.2)
    first.kill()
    example.say(f"kill -9 of {first.name}, in the middle of the sales")
    sales.sell(0.2)
    example.wait("the tasks to move", lambda: engines.tasks(second) == all_tasks)
    example.say(f"{second.name} has read the changelog, and runs all {len(all_tasks)} tasks")
    sales.wait()

    sales.sell_while_a_broker_dies(0.4)
    sales.check()


def add_options(parser):
    parser.add_argument("--at-least-once", action="store_true",
                        help="run without transactions, so that the check fails")


run(main, __doc__, add_options, users=("shop", "streams"))

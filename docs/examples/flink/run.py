"""Apache Flink adds up sales exactly once, while its job fails and a broker is killed."""
import re
from pathlib import Path

from kit import engines
from kit.example import run
from kit.sender import Sender
from kit.shop import Sales


def main(example):
    program = engines.flink(Path(__file__).with_name("FlinkTotals.java"))
    example.start_cluster()
    sales = Sales(example)
    guarantee = "AT_LEAST_ONCE" if example.options.at_least_once else "EXACTLY_ONCE"
    job = program.start(example, "flink", [sales.input, sales.output], {"guarantee": guarantee})
    example.say(f"Flink starts; the guarantee of its sink is {guarantee}")
    sales.sell(0.2)
    sales.wait()

    saboteur = Sender(example, sales.input)
    sales.sell(0.25)
    saboteur.send([("saboteur", "fail")])
    example.say("the record 'fail' makes the job throw an exception, in the middle of the sales")
    sales.sell(0.15)
    restart = example.wait("the job to fail and restart", lambda: re.search(
        r"failing on purpose.*restored checkpoint (\d+)", job.output(), re.DOTALL))
    example.say(f"the job has restarted with the sums and offsets of checkpoint {restart[1]}")
    sales.wait()

    sales.sell_while_a_broker_dies(0.4)
    sales.check()


def add_options(parser):
    parser.add_argument("--at-least-once", action="store_true",
                        help="run the sink without transactions, so that the check fails")


run(main, __doc__, add_options, users=("shop", "flink"))

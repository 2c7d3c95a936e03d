"""A personal feed from clicks: a compacted topic is its table, and is read again after a crash."""
import random
import re
import sys
from collections import Counter
from pathlib import Path

from feed import read_table

from kit.example import run
from kit.sender import Sender
from kit.shop import CUSTOMERS, PRICES

# By default, compaction leaves the active segment alone, and that lasts for a week.
COMPACTED = {"cleanup.policy": "compact", "segment.ms": 1000, "max.compaction.lag.ms": 1000}


class Website:
    """`clicks` counts them by customer and product. Each customer has a different taste."""

    def __init__(self, sender):
        self.sender, self._random = sender, random.Random(1)
        self._tastes = {name: self._random.sample(range(1, 30), len(PRICES)) for name in CUSTOMERS}
        self.clicks = {name: Counter() for name in CUSTOMERS}

    def click(self, count):
        records = [(name, self._random.choices(list(PRICES), self._tastes[name])[0])
                   for name in self._random.choices(CUSTOMERS, k=count)]
        for name, product in records:
            self.clicks[name][product] += 1
        self.sender.send(records, seconds=count / 1000)

    def binge(self, name, product, count):
        self.clicks[name][product] += count
        self.sender.send([(name, product)] * count, seconds=count / 1000)


def main(example):
    example.start_cluster()
    clicks, feeds = example.unique("cliques_do_site"), example.unique("feed_por_cliente")
    example.create_topic(clicks)
    example.create_topic(feeds, config=COMPACTED)
    flags = ["--no-rebuild"] if example.options.no_rebuild else []
    service = example.start("feed", [sys.executable, Path(__file__).with_name("feed.py"),
                                     example.servers, clicks, feeds, *flags])
    website, all_clicks = Website(Sender(example, clicks)), example.reader(clicks)

    def current_table():
        """Waits until each row has the offset of the customer's last click."""
        website.sender.flush()
        last = {click.key().decode(): click.offset() for click in all_clicks.read_all()}

        def probe():
            table, _ = read_table(example.servers, feeds)
            return {name: row["offset"] for name, row in table.items()} == last and table
        table = example.wait("the feeds", probe)
        example.say(f"after {website.sender.count} clicks, ana sees {', '.join(table['ana']['feed'])}")
        return table

    website.click(3000)
    current_table()
    website.click(1500)
    service.kill()
    example.say("kill -9 of the feed service: the table in its memory is lost, but the clicks go on")
    website.click(1500)

    example.wait("compaction", lambda: read_table(example.servers, feeds)[1] < 2000)
    example.say(f"the brokers have compacted {feeds}")
    service.start()
    rebuilt = example.wait("the restart", lambda: re.findall("rebuilt .*", service.output())[1:])
    example.say(f"the service runs again, and has {rebuilt[0]}")
    table = current_table()

    novelty = min(PRICES, key=table["ana"]["clicks"].get)
    example.say(f"ana discovers the {novelty}")
    website.binge("ana", novelty, 1000)
    example.kill_leader(feeds)
    website.click(2000)
    table = current_table()
    example.check("clicks in the table", sum(sum(row["clicks"].values()) for row in table.values()),
                  website.sender.count)
    right = [name for name in CUSTOMERS if table[name]["clicks"] == website.clicks[name]]
    example.check("rows with the right counts", right, CUSTOMERS)
    example.check("first in ana's feed", table["ana"]["feed"][0], novelty)


def add_options(parser):
    parser.add_argument("--no-rebuild", action="store_true",
                        help="the service restarts with an empty table, so that a check fails")


run(main, __doc__, add_options)

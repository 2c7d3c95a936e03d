"""Five services write their logs to topics, and one search in OpenSearch covers them all."""
import json
import random
import sys
import time
from collections import Counter
from pathlib import Path

import opensearch

from kit import rest
from kit.example import run
from kit.traffic import traffic

# The services that a request passes, with their messages for success and for failure.
SERVICES = {
    "gateway": ("POST /checkout accepted", "too many requests from this client"),
    "cart": ("cart loaded", "timeout while reading the cart"),
    "stock": ("items reserved", "an item is sold out"),
    "payment": ("card charged", "timeout while calling the bank"),
    "mail": ("receipt sent", "the mailbox is full"),
}
FIELDS = {"time": {"type": "date"}, "service": {"type": "keyword"}, "level": {"type": "keyword"},
          "request": {"type": "keyword"}, "message": {"type": "text"}}


def add_options(parser):
    parser.add_argument("--requests", type=int, default=4000,
                        help="each leaves a line in up to five logs (default: 4000)")


def invent_lines(requests):
    """A request goes from service to service, until one of them fails."""
    dice, began_ms, lines = random.Random(1), int(time.time() * 1000), []
    for request in range(requests):
        for step, (service, messages) in enumerate(SERVICES.items()):
            has_failed = dice.random() < 0.01 * (step + 1)
            lines.append({"time": began_ms + request + step, "service": service,
                          "level": "ERROR" if has_failed else "INFO",
                          "request": f"r{request}", "message": messages[has_failed]})
            if has_failed:
                break
    return lines


class Index:
    def __init__(self, url):
        self.url = url
        rest.call("PUT", url, {"settings": {"number_of_replicas": 0},
                               "mappings": {"properties": FIELDS}})

    def count(self):
        rest.call("POST", f"{self.url}/_refresh")
        return rest.call("GET", f"{self.url}/_count")["count"]

    def writes(self):
        """Also counts those that have replaced a document."""
        return rest.call("GET", f"{self.url}/_stats")["_all"]["primaries"]["indexing"]["index_total"]

    def search(self, query, **more):
        return rest.call("POST", f"{self.url}/_search",
                         {"query": {"query_string": {"query": query}}, **more})

    def count_by_service(self, query):
        found = self.search(query, size=0, aggs={"services": {"terms": {"field": "service"}}})
        return {each["key"]: each["doc_count"] for each in found["aggregations"]["services"]["buckets"]}


def check_searches(example, index, lines):
    searches = {"*": lambda line: True,
                "level:ERROR": lambda line: line["level"] == "ERROR",
                "message:timeout": lambda line: "timeout" in line["message"]}
    for query, matches in searches.items():
        example.check(f"search {query}", index.count_by_service(query),
                      dict(Counter(line["service"] for line in lines if matches(line))))

    request = next(line["request"] for line in lines if "bank" in line["message"])
    hits = index.search(f"request:{request}", sort="time")["hits"]["hits"]
    example.check(f"search request:{request} finds its lines in all logs",
                  [hit["_source"] for hit in hits] == [each for each in lines
                                                       if each["request"] == request], True)
    for hit in hits:
        example.say(f"   {hit['_id']:22} {hit['_source']['level']:6} {hit['_source']['message']}")


def check_bad_lines(example, index, indexer, write):
    """A line that does not fit the index must not stop the lines behind it."""
    write(json.dumps({"time": "yesterday", "message": "my clock is broken"}))
    write("Segmentation fault")
    hits = example.wait("the line that is not JSON",
                        lambda: index.search("message:fault")["hits"]["hits"])
    example.check("a line that is not JSON", hits[0]["_source"]["message"], "Segmentation fault")
    example.wait("the indexer's report", lambda: "skipped" in indexer.output())
    example.check("lines skipped for an invalid time", indexer.output().count("skipped"), 1)


def main(example):
    lines = invent_lines(max(example.options.requests, 1000))
    index = Index(f"{opensearch.start(example)}/logs")
    example.say(f"OpenSearch runs, with the index {index.url}")
    example.start_cluster()
    topics = {service: example.unique(f"logs.{service}") for service in SERVICES}
    for topic in topics.values():
        example.create_topic(topic, partitions=2)
    indexer = example.start("indexer", [sys.executable, Path(__file__).with_name("indexer.py"),
                                        example.servers, example.unique("indexer"), index.url,
                                        *topics.values()])
    producers = {service: example.producer() for service in SERVICES}

    def log(some_lines):
        for line in some_lines:
            producer = producers[line["service"]]
            if len(producer) > 50_000:  # half of what its queue holds
                producer.flush(120)
            producer.produce(topics[line["service"]], json.dumps(line), line["request"])

    example.say(f"{len(SERVICES)} services write {len(lines)} lines, each to its own topic")
    with traffic(log, lines, seconds=20):
        example.wait("the first lines in the index", lambda: index.count() > len(lines) // 10)
        indexer.kill()
        example.say("kill -9 of the indexer; the services keep writing")
        indexer.start()
        example.kill_leader(topics["payment"])
    example.wait("all acknowledgements", lambda: not any(each.flush(0) for each in producers.values()))
    example.wait("all lines in the index", lambda: index.count() >= len(lines), 300)
    example.check("documents", index.count(), len(lines))
    example.figures["lines indexed twice"] = repeated = index.writes() - len(lines)
    example.say(f"{repeated} lines were indexed twice, and have replaced themselves")
    check_searches(example, index, lines)
    check_bad_lines(example, index, indexer,
                    lambda text: producers["cart"].produce(topics["cart"], text, partition=0))


run(main, __doc__, add_options)

"""`glasslog sim test` and the plugin for pytest, with the shop of docs/examples/guests."""
import json
import os
import re
import shutil
import subprocess
import sys

import pytest

from harness.guests import SHOPS, children_cpu_seconds, report_of
from harness.place import ROOT, install, node_modules

pytestmark = pytest.mark.timeout(3600)

# The programs, the place that the audit checks, and the verdict.
MISTAKES = {
    "commit_first": (["till.py"], "invoices", "an order is missing in invoices"),
    "auto_commit": (["till.py"], "invoices", "an order is missing in invoices"),
    "new_invoice": (["till.py"], "invoices", "an order is repeated in invoices"),
    "no_idempotence": ([], "orders", "is not idempotent"),
    "no_flush": ([], "orders", "an order is missing in orders"),
    "no_transaction": (["till.py"], "parcels", "an order is repeated in parcels"),
}

PRODUCER = """import time
from confluent_kafka import Producer
producer = Producer({"bootstrap.servers": "localhost:9092", %s})
for number in range(30):
    producer.produce("orders", str(number))
    time.sleep(0.05)
producer.flush()
"""


@pytest.fixture
def shop(terminal, monkeypatch):
    shutil.copytree(ROOT / "docs/examples/guests", terminal.folder, dirs_exist_ok=True)
    monkeypatch.setenv("PATH", f"{sys.prefix}/bin:{terminal.program.parent}:{os.environ['PATH']}")
    return terminal


def search(shop, program, *words, code):
    return json.loads(shop.stdout("sim test --json", *words, "--", "python3", program, code=code))


@pytest.mark.parametrize("name", [pytest.param(name, marks=[pytest.mark.quick] * (name == "no_flush"))
                                  for name in MISTAKES])
def test_a_mistake_is_found_and_shrunk(shop, name):
    others, place, verdict = MISTAKES[name]
    before = children_cpu_seconds()

    found = search(shop, f"mistakes/{name}.py", *(f"--with=python3 {one}" for one in others),
                   f"--check=python3 audit.py {place}", code=1)

    print(f"\n{name}: run {found['runs']}, {found['faults']} faults, {children_cpu_seconds() - before:.0f} CPU-s")
    assert verdict in found["verdict"] and 1 <= found["faults"] <= 2
    assert any(" printed " in line for line in found["story"])
    assert verdict in shop("sim run", found["scenario"], code=1)
    assert "was violated" in shop("sim trace why", found["trace"])


def test_a_crash_after_a_printed_line_comes_before_the_next_call(shop):
    report_of(shop, """cluster brokers 1
topic orders
guest hasty "test -e began && exit; : >began; echo worked; : >committed"
guest audit "test -e began -a ! -e committed" last
when printed(hasty, "worked") >= 1
     crash hasty for 1s
end at 3s
""")


def test_a_saved_failure_keeps_its_aim_and_says_why_the_group_waits(shop):
    found = search(shop, "mistakes/new_invoice.py", "--with=python3 till.py", "--check=python3 audit.py invoices",
                   "--seeds=40", code=1)

    assert "on request OffsetCommit" in shop("sim run --print", found["scenario"])
    assert any("has waited until now" in line and "session has timed out" in line for line in found["story"])


# Each program leaves the file `weak` for a moment, and is safe at all other times.
WEAK_SPOTS = {
    "after-a-response": "p.produce('parcels', 'a'); p.flush()\n    with weak(): time.sleep(0.002)",
    "after-records": "with weak(): time.sleep(0.002)",
}


@pytest.mark.parametrize("name", WEAK_SPOTS)
def test_a_crash_is_aimed_at_each_weak_spot(shop, name):
    (shop.folder / "weak.py").write_text(PRELUDE + f"""import contextlib, os
assert not os.path.exists("weak"), "it has died in its weak spot"
@contextlib.contextmanager
def weak():
    open("weak", "w").close(); yield; os.remove("weak")
p = Producer(BROKER | {{"enable.idempotence": True}})
c = reader(); c.assign([TopicPartition("orders", 0)])
for message in messages(c):
    {WEAK_SPOTS[name]}""")

    found = search(shop, "weak.py", "--service=python3 till.py", "--seeds=20", "--shrink-seconds=0", code=1)

    assert "it has died in its weak spot" in found["verdict"]


DUAL_WRITE = """import os
p = Producer(BROKER | {"enable.idempotence": True})
c = reader(); c.assign([TopicPartition("orders", 0)])
for message in messages(c):
    seen = f"seen-{message.value().decode()}"
    if not os.path.exists(seen):
        open(seen, "w").close()
        p.produce("parcels", message.value()); p.flush()
    c.commit(message)"""


def test_a_write_that_never_arrives_is_found_and_told(shop):
    (shop.folder / "dual.py").write_text(PRELUDE + DUAL_WRITE)

    found = search(shop, "dual.py", "--service=python3 till.py", "--check=python3 audit.py parcels", "--seeds=20",
                   code=1)

    assert re.search(r"dual sent Produce for parcels-0 to b., but it never arrived", found["text"])


def test_the_pinned_crash_hits_a_changed_program(shop):
    shutil.copy(shop.folder / "mistakes/new_invoice.py", shop.folder / "billing.py")

    assert "an order is repeated in invoices" in shop("sim run pinned.scenario", code=1)


def test_the_mended_shop_passes(shop, options):
    seeds = options.count(10, 500)

    result = search(shop, "billing.py", "--with=python3 till.py", "--with=python3 shipping.py",
                    "--check=python3 audit.py orders invoices parcels", f"--seeds={seeds}", code=0)

    print(f"\n{result['verdict']}")
    assert result["runs"] == seeds


def test_a_lost_record_is_found_without_a_checker(shop):
    (shop.folder / "hasty.py").write_text(PRODUCER % '"acks": 1, "retries": 0')

    assert "acknowledged record" in search(shop, "hasty.py", code=1)["verdict"]
    search(shop, "hasty.py", "--lenient", "--seeds=20", code=0)


PRELUDE = """import time
from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
BROKER = {"bootstrap.servers": "localhost:9092"}
def messages(consumer):
    while True:
        message = consumer.poll(1)
        if message and not message.error():
            yield message
def reader(settings={}):
    return Consumer(BROKER | {"group.id": "g", "auto.offset.reset": "earliest", "enable.auto.commit": False} | settings)
"""

# Unusual programs, and the further options of their tests.
CORRECT = {
    "abort": ("""p = Producer(BROKER | {"transactional.id": "t"})
p.init_transactions()
for end in (p.abort_transaction, p.commit_transaction):
    p.begin_transaction(); p.produce("parcels", "a"); p.flush(); end()""", []),
    "kip-848": ("""c = reader({"group.protocol": "consumer"})
c.subscribe(["orders"])
for message in messages(c): c.commit(message)""", []),
    "one-of-two-partitions": ("""c = reader()
c.assign([TopicPartition("orders", 0)])
for message in messages(c): c.commit(message)""", ["--topic=orders:2"]),
    "slow-and-silent": ("""c = reader()
c.assign([TopicPartition("orders", 0)])
for count, message in enumerate(messages(c)):
    time.sleep(1)
    open(f"seen-{count}", "w")""", ["--check=test -e seen-19"]),
    "long-writer": ("""p = Producer(BROKER | {"enable.idempotence": True})
for number in range(35):
    p.produce("parcels", str(number)); p.flush(); time.sleep(1)
open("done", "w")""", ["--check=test -e done"]),
    "skips-a-backlog": ("""c = reader()
for offset in (0, 19):
    c.assign([TopicPartition("orders", 0, offset)])
    c.commit(next(messages(c)), asynchronous=False)
    c.unassign(); time.sleep(4)""", ["--restart"]),
    "deletes-its-topic": ("""admin = AdminClient(BROKER)
admin.create_topics([NewTopic("scratch")])["scratch"].exception()
p = Producer(BROKER | {"enable.idempotence": True}); p.produce("scratch", "a"); p.flush(); del p
admin.delete_topics(["scratch"])["scratch"].exception()""", []),
}


@pytest.mark.parametrize("name", CORRECT)
def test_an_unusual_program_is_no_false_alarm(shop, name):
    source, words = CORRECT[name]
    (shop.folder / "unusual.py").write_text(PRELUDE + source)

    search(shop, "unusual.py", "--with=python3 till.py", "--seeds=4", "--shrink-seconds=0", *words, code=0)


BROADCASTER = """cluster brokers 3 controllers 1
topic control partitions 3 replicas 3
guest all "python3 all.py"
chaos on response Produce chance 100% once reset node on guests
always acked-records-kept
end at 5s
"""

BROADCAST = """p = Producer(BROKER | {%s})
for partition in range(3):
    p.produce("control", "reload", partition=partition); %s
p.flush()"""


@pytest.mark.parametrize(("settings", "pause"), [
    pytest.param('"enable.idempotence": True', "pass", marks=pytest.mark.quick),
    ('"enable.idempotence": True', "time.sleep(0.02)"),
    ('"retries": 0', "p.flush(); time.sleep(0.5)")])
def test_a_record_for_every_partition_is_no_duplicate(shop, settings, pause):
    (shop.folder / "all.py").write_text(PRELUDE + BROADCAST % (settings, pause))

    report_of(shop, BROADCASTER)


def test_a_retry_of_a_record_for_every_partition_can_be_a_duplicate(shop):
    (shop.folder / "all.py").write_text(PRELUDE + BROADCAST % ("", "pass"))

    assert re.search(r"stored at (control-.) offset 0 and again at \1 offset 1",
                     report_of(shop, BROADCASTER, code=1)["verdict"])


def test_a_retry_in_another_partition_is_a_duplicate(shop):
    (shop.folder / "all.py").write_text(PRELUDE + """p = Producer(BROKER | {"retries": 0})
errors = []
for partition in range(3):
    p.produce("control", "reload", partition=partition, on_delivery=lambda error, _: errors.append(error))
    p.flush(); time.sleep(0.5)
    if not errors[-1]: break""")

    assert "at control-0 offset 0 and again at control-1" in report_of(shop, BROADCASTER, code=1)["verdict"]


def test_a_program_that_needs_restarts_gets_them_without_faults_too(shop):
    assert "no failure" in shop("sim test --restart --seeds=3", "--service=sleep 2; touch db; exec sleep 9999",
                                "--service=test -e db && touch api && exec sleep 9999",
                                "--", "test -e api && exec python3 till.py")


def restarted(command, policy):
    return f'cluster brokers 1\nguest app "{command}" {policy}\nat 1s crash app\nend at 4s\n'


LOCKED = "test -e lock && echo locked && %s exit 1; : >lock; exec sleep 9999"


@pytest.mark.quick
@pytest.mark.parametrize(("wait", "policy"), [
    ("", "retries 1s"), ("", "retries 10ms drain 10min"), ("", "restarts 1s drain 1s"), ("", "retries 1s service"),
    ("sleep 15 &&", "retries 1s"), ("sleep 70 &&", "retries 1s drain 10min")])
def test_a_crash_loop_fails_after_a_few_starts(shop, wait, policy):
    verdict = report_of(shop, restarted(LOCKED % wait, policy), code=1)["verdict"]

    assert int(re.search(r"after (\d+) failures in a row.* app exited with 1: locked", verdict)[1]) < 20


@pytest.mark.parametrize("policy", ["retries 1s", "retries 1s drain 5s"])
def test_a_program_that_fails_until_its_lock_expires_gets_time_for_its_work(shop, policy):
    command = ("test -e lock || { date +%s >lock; sleep 9999; }; "
               "test $(date +%s) -gt $(($(cat lock) + 50)) && sleep 8 && touch done")

    report_of(shop, restarted(command, policy).replace("at 1s", 'guest audit "test -e done" last\nat 1s'))


def test_a_program_that_fails_after_each_commit_is_in_no_crash_loop(shop):
    (shop.folder / "single.py").write_text(PRELUDE + """c = reader(); c.assign([TopicPartition("orders", 0)])
message = next(messages(c)); time.sleep(20); c.commit(message, asynchronous=False)
raise SystemExit(message.offset() < 5)""")

    report_of(shop, 'cluster brokers 1\ntopic orders\nguest till "python3 till.py"\n'
                    'guest single "python3 single.py" retries 1s\nend at 4s\n')


def test_a_search_finds_a_crash_loop(shop):
    (shop.folder / "start.sh").write_text("test -e lock && echo locked && exit 1; : >lock; python3 till.py && rm lock")

    assert "start exited with 1: locked" in shop("sim test --restart --shrink-seconds=0 -- sh start.sh", code=1)


def test_a_reader_that_starts_again_at_the_end_has_time_to_recover(shop):
    (shop.folder / "spool.py").write_text(PRELUDE + """import os
if os.path.exists("spool"):
    time.sleep(2); os.rename("spool", "done")
c = reader(); c.assign([TopicPartition("orders", 0)])
for message in messages(c):
    open("spool", "w"); c.commit(message)""")
    (shop.folder / "spool.scenario").write_text("""cluster brokers 1
topic orders
guest till "python3 till.py"
guest spool "python3 spool.py"
guest audit "test -e done" last
at 9s crash spool
""")

    shop("sim run spool.scenario")


def test_sequence_numbers_without_a_producer_id_are_no_false_alarm(shop):
    install("kafkajs")
    (shop.folder / "plain.js").write_text("""(async () => {
  const producer = new (require("kafkajs").Kafka)({ brokers: ["localhost:9092"] }).producer();
  await producer.connect();
  for (const value of "ab") await producer.send({ topic: "orders", messages: [{ value }] });
  await producer.disconnect();
})();""")

    shop("sim test --print", f"--env=NODE_PATH={node_modules()}", "--", "node", "plain.js")


def test_a_loss_is_traced_to_a_library_that_uses_a_sequence_number_twice(shop):
    install("kafkajs")
    (shop.folder / "reuse.js").write_text("""(async () => {
  const kafka = new (require("kafkajs").Kafka)({ brokers: ["localhost:9092"] });
  const producer = kafka.producer({ idempotent: true, retry: { retries: 1 } });
  await producer.connect();
  for (const value of "abcd") await producer.send({ topic: "orders", messages: [{ value }] });
  await producer.disconnect();
})();""")

    report = report_of(shop, f"""cluster brokers 1 controllers 1
topic orders partitions 2 replicas 1
guest till "node reuse.js" env NODE_PATH={node_modules()}
chaos on response Produce chance 100% once reset node on guests
end at 5s
""", code=1)

    assert "had given its sequence number to another record" in report["verdict"]


def test_a_request_that_waits_for_the_start_of_a_broker_is_no_false_alarm(shop):
    (shop.folder / "early.py").write_text("""import socket, struct
with socket.create_connection(("localhost", 9092)) as broker:
    broker.sendall(struct.pack(">ihhihi", 14, 3, 1, 7, -1, 0))  # Metadata, without ApiVersions before it
    broker.recv(1)
print("answered")""")

    report_of(shop, """cluster brokers b1 controllers c1
topic orders partitions 1 replicas 1
guest early "sleep 2; python3 early.py"
at 1s crash c1 for 5s
at 1s crash b1 for 100ms
expect printed(early, "answered") == 1
end at 20s
""")


def test_a_reader_that_stays_connected_to_the_wrong_broker_is_explained(shop):
    report = report_of(shop, f"""cluster brokers b1 b2 controllers c1
topic orders partitions 2 replicas 1
load till produce orders rate 2/s keys 8
guest billing "{SHOPS["java"]()} bill" later
at 1s wrong-host b2 -> b1 for 6s
at 2s restart billing
end at 8s
""", code=1)

    assert "wrong-host may have led it to the wrong broker" in report["verdict"]


def test_a_program_that_does_nothing_does_not_pass(shop):
    (shop.folder / "typo.py").write_text(PRELUDE + "c = reader(); c.subscribe(['odrers']); next(messages(c))")

    assert "write to odrers" in search(shop, "typo.py", "--with=python3 till.py", code=4)["verdict"]


def test_a_name_that_a_guest_chooses_cannot_add_a_line_to_a_scenario(shop):
    (shop.folder / "names.py").write_text(PRELUDE + r"""
name = 'x\nguest evil "echo INJECTED" #'
p = Producer(BROKER); p.produce(name, "v"); p.flush(1)
c = reader({"group.id": name}); c.assign([TopicPartition("orders", 0)])
c.commit(next(messages(c)), asynchronous=False)
c.commit(offsets=[TopicPartition("orders", 0, 99)], asynchronous=False)
raise SystemExit(name)""")

    found = search(shop, "names.py", "--with=python3 till.py", code=1)

    guests = re.findall(r"(?m)^guest +(\w+)", shop("sim run --print", found["scenario"]))
    assert sorted(guests) == ["names", "till"]


def test_a_mistake_of_the_broker_is_found_through_a_guest(shop):
    scenario = shop.stdout("sim test --print --lenient -- python3 till.py")
    (shop.folder / "planted.scenario").write_text(f"mistake retry-stored-twice\n{scenario}")

    reports = shop.stdout("sim run planted.scenario --seeds 10 --json", code=1)

    assert "a record of till is stored at" in reports


def test_exactly_once_is_checked_without_a_checker(shop):
    found = search(shop, "mistakes/no_transaction.py", "--with=python3 till.py", "--exactly-once", code=1)

    assert "has written the record at parcels-0" in found["verdict"]


@pytest.mark.quick
@pytest.mark.parametrize(("words", "code", "text"), [
    (["--", "echo", 'a "b" \'c\''], 4, """printed: a "b" 'c'"""),
    (["--", 'echo "$HOME$A"'], 4, "has not written or read any record; does it connect"),
    (["--", "no-such-program"], 2, "the command of no-such-program cannot be started"),
    (["--restart", "--", "false", "leader"], 1, "it takes no fault"),
    (["--out=a b", "--", "sh", "-c", "false"], 1, "glasslog sim run 'a b/false.scenario'"),
    (["--", "sh", "leader.sh"], None, "leader2"),
    (["--env=A B=1", "--", "true"], 2, "'A B' is not a variable"),
    (["--topic=a b", "--", "true"], 2, "'a b' is not a topic"),
    (["--", "getent", "hosts", "example.org"], 5, "looks up the host example.org"),
    (["--topic=orders:0", "--", "true"], 2, "NAME or NAME:PARTITIONS"),
    (["--seeds=x", "--", "true"], 2, "neither a count nor a range"),
    (["--", "sh", "-c", "a\nb"], 2, "put a longer program into a file")])
def test_it_says_what_is_wrong(terminal, words, code, text):
    assert text in terminal("sim test", *words, code=code)


def test_the_plugin_installs_and_fails_a_test_with_its_story(shop):
    subprocess.run([sys.executable, "-m", "pip", "install", "-q", "--no-deps", "--target", "plugin",
                    ROOT / "cli/python"], cwd=shop.folder, check=True)
    (shop.folder / "flush.scenario").write_text(shop.stdout(
        "sim test --print --check 'python3 audit.py orders' -- python3 mistakes/no_flush.py"))
    (shop.folder / "test_wrong.py").write_text("""
def test_command(glasslog):
    glasslog.test(["python3", "no_flush.py"], check="python3 ../audit.py orders", cwd="mistakes")

def test_scenario(glasslog):
    glasslog.explore("flush.scenario")
""")

    output = shop.of(sys.executable)("-m pytest -q -p no:cacheprovider test_shop.py test_wrong.py", code=1,
                                     env=os.environ | {"PYTHONPATH": str(shop.folder / "plugin")})

    assert "2 failed, 2 passed" in output
    assert "flush.scenario: audit exited with 1" in output
    assert output.count("\nfailed: audit exited with 1: an order is missing in orders") == 2
    assert len(list(shop.folder.glob("glasslog-failures/test_wrong/test_*/*.trace"))) == 2


ABORTS_FIRST = """import time
from confluent_kafka import Consumer, Producer, TopicPartition
producer = Producer({"bootstrap.servers": "localhost:9092", "transactional.id": "slow"})
producer.init_transactions()
consumer = Consumer({"bootstrap.servers": "localhost:9092", "group.id": "slow", "auto.offset.reset": "earliest",
                     "enable.auto.commit": False})
consumer.subscribe(["orders"])
consumer.consume(30)
for end in (producer.abort_transaction, producer.commit_transaction):
    producer.begin_transaction()
    producer.send_offsets_to_transaction([TopicPartition("orders", 0, 30)], consumer.consumer_group_metadata())
    end()
    open("ends", "a").write(end.__name__ + "\\n")
    time.sleep(20)
time.sleep(3600)
"""


@pytest.mark.quick
def test_a_reader_is_not_finished_when_its_last_transaction_has_aborted(shop):
    (shop.folder / "writer.py").write_text(PRODUCER % '"enable.idempotence": True')
    (shop.folder / "reader.py").write_text(ABORTS_FIRST)

    report_of(shop, 'cluster brokers 1\ntopic orders\nguest writer "python3 writer.py"\n'
                    'guest reader "python3 reader.py"\nguest audit "grep commit ends" last\nend at 8s\n')

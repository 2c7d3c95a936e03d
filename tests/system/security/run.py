#!/usr/bin/env python3
"""Checks and measures logins and ACLs on a real node. Needs GLASSLOG_FACTS; else it exits with 77.

  rights     every API and 277 sets of ACLs, against recordings of Kafka
  logins     67 good and bad logins, against recordings of Kafka
  clients    four client libraries in seven ways (Java only with --kafka)
  tools      kafka-acls, kafka-configs and kafka-delegation-tokens (needs --kafka)
  strangers  latency and memory while 5,000 connections never log in
  timing     the time to reject a wrong password and an unknown user
  quotas     a producer and a consumer under the quota of their user
  speed      throughput and CPU time with TLS

Run it with the Python of tests/system/setup.sh. With --kafka, `strangers` and `speed` also measure Apache Kafka.
"""
import argparse
import os
import random
import re
import socket
import statistics
import struct
import subprocess
import sys
import time
from pathlib import Path

sys.dont_write_bytecode = True
from node import JAVA, PEER, Node, make_world  # noqa: E402

HERE = Path(__file__).resolve().parent
GOLDEN = PEER.parents[1] / "golden/security"

# docs/security.md has the reasons.
OTHER_RIGHTS = re.compile(r"\w*Telemetry\w* |ShareFetch 1 lacking \['READ Topic:\w+'\]: \{\},")
OTHER_LOGINS = {"request between handshake and token", "renewal begun, then a request instead of the token",
                "SCRAM, user with no credential for this mechanism", "SCRAM, unknown user",
                "length 524288 before the login, nothing follows", "token of 524000 bytes"}


def judge(script, *words, **environment):
    """Its lines without the last one, which is printed."""
    done = subprocess.run([sys.executable, "-B", PEER / script, *map(str, words)], stdout=subprocess.PIPE, text=True, check=False,
                          env={**os.environ, **environment})
    *lines, summary = done.stdout.splitlines() or [""]
    print(f"{script}: {summary}")
    return lines if re.match(r"\d+ equal", summary) else [*lines, "the judge has failed"]


def log_in(node, user="admin", listener="SASL_PLAINTEXT"):
    from secwire import Client
    client = Client("127.0.0.1", node.port(listener), 30)
    assert not client.login("PLAIN", user, f"{user}-secret")["ErrorCode"]
    return client


def kcat(node, listener, user, *words):
    return ["kcat", "-q", "-b", f"127.0.0.1:{node.port(listener)}", f"-Xsecurity.protocol={listener}", "-Xsasl.mechanism=PLAIN",
            f"-Xsasl.username={user}", f"-Xsasl.password={user}-secret", f"-Xssl.ca.location={node.world}/certs/ca.pem", *words]


def create_topic(admin, name):
    admin.ask("CreateTopics", 7, {"Topics": [{"Name": name, "NumPartitions": 1, "ReplicationFactor": 1}], "timeoutMs": 9000})


def rights(start, _):
    with start() as node:
        problems = [line for line in judge("authz.py", "--against", GOLDEN / "authorization.jsonl.gz", node.base)
                    if not OTHER_RIGHTS.match(line)]
    for extra, words in (("", []), ("allow.everyone.if.no.acl.found=true", ["allow"])):
        with start(extra=extra) as node:
            problems += judge("rules.py", "--against", GOLDEN / "rules.jsonl.gz", node.base, *words)
    return problems


def logins(start, _):
    with start() as node:
        lines = judge("logins.py", "--against", GOLDEN / "logins.jsonl.gz", node.base, node.world)
    different = {line for line in lines if not line.startswith(" ")}
    return [] if different == OTHER_LOGINS else [*lines, f"unexpected: {different ^ OTHER_LOGINS}"]


def clients(start, options):
    with start() as node:
        done = subprocess.run([sys.executable, "-B", PEER / "clients.py", node.world, str(node.base)], check=False,
                              env={**os.environ, "KAFKA": options.kafka or ""})
    return ["see the lines with WRONG"] if done.returncode else []


def tools(start, options):
    problems = []
    with start() as node:
        def tool(name, expected, *words, login=f'{JAVA}.plain.PlainLoginModule required username="admin" password="admin-secret";'):
            config = node.world / "tool.properties"
            config.write_text(f"security.protocol=SASL_PLAINTEXT\nsasl.mechanism={'PLAIN' if 'Plain' in login else 'SCRAM-SHA-512'}\n"
                              f"sasl.jaas.config={login}\n")
            said = subprocess.run([f"{options.kafka}/bin/kafka-{name}.sh", "--bootstrap-server", f"127.0.0.1:{node.port('SASL_PLAINTEXT')}",
                                   "--command-config", config, *" ".join(words).split()], stdout=subprocess.PIPE,
                                  stderr=subprocess.STDOUT, text=True, check=False).stdout
            found = re.search(expected, said)
            print("ok   " if found else "WRONG", name, words[0])
            problems.extend([] if found else [said])
            return found

        carol = f'{JAVA}.scram.ScramLoginModule required username="carol" password="secret";'
        user = "--entity-type users --entity-name carol"
        tool("acls", "Adding ACLs", "--add --allow-principal User:carol --producer --topic pay --resource-pattern-type prefixed")
        tool("acls", "User:carol, host=\\*, operation=WRITE", "--list --topic payroll --resource-pattern-type match")
        tool("configs", "Completed", "--alter --add-config SCRAM-SHA-512=[password=secret]", user)
        tool("configs", "Completed", "--alter --add-config producer_byte_rate=1024", user)
        tool("configs", "(?s)producer_byte_rate=1024.*SCRAM-SHA-512", "--describe", user)
        token = tool("delegation-tokens", r"(\S{22}) +(\S{88}) ", "--create --max-life-time-period -1", login=carol)
        if token:
            as_token = f'{JAVA}.scram.ScramLoginModule required username="{token[1]}" password="{token[2]}" tokenauth="true";'
            tool("topics", "Created topic", "--create --topic payroll", login=as_token)
            tool("delegation-tokens", "New expiry date", f"--renew --renew-time-period -1 --hmac {token[2]}", login=carol)
            tool("delegation-tokens", re.escape(token[1]), "--describe --owner-principal User:carol")
            tool("delegation-tokens", "New expiry date", f"--expire --expiry-time-period -1 --hmac {token[2]}", login=carol)
            tool("topics", "Authentication failed", "--list", login=as_token)
        tool("acls", "^$", "--remove --force --topic pay --resource-pattern-type prefixed")
        tool("topics", "Authorization failed|denied", "--create --topic payday", login=carol)
    return problems


def produce_latencies(client, is_over):
    """Of one small Produce every 5 ms, in milliseconds."""
    from behaviour.connection import kw, request_bytes
    records = kw.encode_batch([(b"k", bytes(100), [], 0)]).hex()
    request = request_bytes("Produce", 9, {"Acks": -1, "TimeoutMs": 9000, "TransactionalId": None,
                                           "TopicData": [{"Name": "t", "PartitionData": [{"Index": 0, "Records": records}]}]}, 1, "c")
    times = []
    while not is_over():
        began = time.perf_counter()
        client.frame(request)
        assert isinstance(client.recv(), bytes)
        times.append(1000 * (time.perf_counter() - began))
        time.sleep(0.005)
    return statistics.quantiles(times, n=100)[98]


def strangers(start, options):
    """The flood has a core of its own, as if it came from other machines."""
    problems, cores = [], os.sched_getaffinity(0)
    os.sched_setaffinity(0, cores - {max(cores)} or cores)
    for kafka in dict.fromkeys((None, options.kafka)):
        with start(kafka=kafka) as node:
            admin = log_in(node)
            create_topic(admin, "t")
            for seconds in (5, 20):
                end = time.monotonic() + seconds
                calm = produce_latencies(admin, lambda: time.monotonic() > end)
            memory, descriptors, peak = node.memory_mib(), node.descriptor_count(), [0]
            flood = subprocess.Popen(["taskset", "-c", str(max(cores)), sys.executable, HERE / "strangers.py", str(node.port("SASL_PLAINTEXT")),
                                      str(node.port("SASL_SSL")), "5000", str(options.seconds)], stdout=subprocess.PIPE, text=True)
            loaded = produce_latencies(admin, lambda: peak.append(node.memory_mib()) or flood.poll() is not None)
            ended = time.monotonic()
            while node.descriptor_count() > descriptors + 2 and time.monotonic() < ended + 60:
                time.sleep(0.1)
            grown, left = max(peak) - memory, node.descriptor_count() - descriptors
            print(f"{'Kafka' if kafka else 'Glasslog'}: {flood.stdout.read().strip()} connections in {options.seconds} s; "
                  f"p99 {calm:.2f} ms before, {loaded:.2f} ms during; {grown:.0f} MiB more memory; "
                  f"{left} left {time.monotonic() - ended:.1f} s after the end")
            if not kafka and (loaded > 2 * calm or grown > 64 or left > 2):
                problems.append("the goals are twice the p99, 64 MiB, and none left after 60 s")
    os.sched_setaffinity(0, cores)
    return problems


def timing(start, options):
    """Each try has its own address and there are few for each user, or else the growing delay would begin."""
    users = " ".join(f'user_u{i}="the-right-password"' for i in range(10_000))
    extra = ("connection.failed.authentication.delay.ms=0\nlistener.name.reauth.plain.sasl.jaas.config="
             f"{JAVA}.plain.PlainLoginModule required {users};\n")
    kinds = {"first byte": b"\0u%d\0xhe-right-password", "last byte": b"\0u%d\0the-right-passworx", "unknown user": b"\0v%d\0the-right-password"}
    times = {kind: [] for kind in kinds}
    for _ in range(max(1, options.tries // 3_000)):
        with start(extra=extra) as node:
            tries = [(kind, i) for kind in kinds for i in random.sample(range(1_000, 10_000), 1_000)]
            for number, (kind, i) in enumerate(random.sample(tries, len(tries))):
                token = kinds[kind] % i
                with socket.create_connection(("127.0.0.1", node.port("REAUTH")), None, (f"127.1.{number // 250}.{1 + number % 250}", 0)) as link:
                    link.sendall(struct.pack(">ihhih", 17, 17, 1, 1, -1) + b"\0\5PLAIN")
                    link.recv(999)
                    began = time.perf_counter_ns()
                    link.sendall(struct.pack(">ihhihi", 14 + len(token), 36, 0, 2, -1, len(token)) + token)
                    assert b"Invalid" in link.recv(999)
                    times[kind].append((time.perf_counter_ns() - began) / 1000)
    for kind, all_times in times.items():
        low, median, high = statistics.quantiles(all_times, n=4)
        error = 1.57 * (high - low) / len(all_times) ** 0.5
        print(f"{kind}: median {median:.2f} ± {error:.2f} µs (95 %), {len(all_times)} tries")
    return []


def quotas(start, _):
    rate, problems = 1_000_000, []
    with start(extra="super.users=User:admin;User:alice") as node:
        admin = log_in(node)
        (node.world / "records").write_text(("x" * 999 + "\n") * 80_000)
        create_topic(admin, "written")
        subprocess.run(kcat(node, "SASL_PLAINTEXT", "admin", "-P", "-t", "read", "-l", node.world / "records"), check=True)
        admin.ask("AlterClientQuotas", 1, {"Entries": [{"Entity": [{"EntityType": "user", "EntityName": "alice"}], "Ops": [
            {"Key": key, "Value": float(rate)} for key in ("producer_byte_rate", "consumer_byte_rate")]}]})
        time.sleep(0.5)
        with open(node.world / "read", "wb") as out:
            running = [subprocess.Popen(kcat(node, "SASL_PLAINTEXT", "alice", *words), stdout=out) for words in
                       (("-P", "-t", "written", "-l", node.world / "records"), ("-C", "-u", "-t", "read"))]
        paths = {"producer": node.world / "data/written-0/00000000000000000000.log", "consumer": node.world / "read"}
        time.sleep(5)  # an idle client may use the quota of 10 s at once
        before = {name: path.stat().st_size for name, path in paths.items()}
        time.sleep(30)
        for (name, path), process in zip(paths.items(), running):
            share = (path.stat().st_size - before[name]) / 30 / rate
            process.kill()
            print(f"{name}: {100 * share:.1f} % of its quota in 30 s")
            problems += [] if abs(share - 1) <= 0.1 else [f"the {name} misses its quota"]
    return problems


def speed(start, options):
    megabytes = 400
    for kafka in dict.fromkeys((None, options.kafka)):
        with start(kafka=kafka) as node:
            (node.world / "records").write_text(("x" * 9_999 + "\n") * (100 * megabytes))
            admin = log_in(node)
            for topic in ("warm", "measured"):
                create_topic(admin, topic)
                for name, words in (("produce", ("-P", "-l", node.world / "records")), ("consume", ("-C", "-e", "-f", ""))):
                    began, used = time.monotonic(), node.cpu_seconds()
                    subprocess.run(kcat(node, "SASL_SSL", "admin", "-t", topic, "-Xfetch.wait.max.ms=10", "-Xqueued.max.messages.kbytes=1000000", *words), check=True)
                    if topic == "measured":
                        print(f"{'Kafka' if kafka else 'Glasslog'} {name}: {megabytes / (time.monotonic() - began):.0f} MB/s, "
                              f"{1000 * (node.cpu_seconds() - used) / megabytes:.2f} ms of CPU per MB")
    return []


def main():
    checks = {check.__name__: check for check in (rights, logins, clients, tools, strangers, timing, quotas, speed)}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("checks", nargs="+", choices=checks, metavar="CHECK")
    parser.add_argument("--broker-bin", default=HERE.parents[2] / "build/release/bin/glasslog")
    parser.add_argument("--kafka", help="folder with the scripts of Apache Kafka")
    parser.add_argument("--seconds", type=int, default=600, help="of strangers")
    parser.add_argument("--tries", type=int, default=102_000, help="of timing")
    options = parser.parse_args()
    if not PEER.exists():
        print("skipped: GLASSLOG_FACTS is not set")
        return 77
    sys.path.append(str(PEER))
    import secwire  # noqa: F401 (it adds the path of its codec)
    with make_world() as world:
        problems = [problem for name in options.checks
                    for problem in checks[name](lambda **more: Node(options.broker_bin, world, **more), options)]
    print(*problems, sep="\n")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())

#!/usr/bin/python3 -B
"""Checks compose.yaml without a container engine, as ../stack/compose_test.py does."""
import shutil
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent))

from stack.compose_test import LINES, check, main, output  # noqa: E402

COPY = "docs/examples/secure"


def prepare(folder):
    """The secrets are created in a copy, so that those of a user stay as they are."""
    shutil.copytree(HERE, folder / COPY, ignore=shutil.ignore_patterns("secrets"))
    (folder / "docs/deploy").symlink_to(HERE.parents[1] / "deploy")
    output(folder / COPY / "secrets.sh", folder / COPY / "secrets")
    return folder / COPY


def refusal(*command):
    """What a command prints when it fails; empty if it succeeds."""
    done = subprocess.run(command, input="x\n", capture_output=True, text=True, check=False)
    return done.stderr.lower() if done.returncode else ""


def try_nodes(host):
    secrets = host.folder / COPY / "secrets"

    def login(user, server="127.0.0.1:9093"):
        return "-b", server, "--command-config", secrets / user / "client.properties"

    def as_admin(*command):
        return output(*command, cwd=host.directory("admin"))

    def read():
        return output("glasslog", "consume", "orders", "--from-beginning", "--exit-at-end",
                      *login("billing", "kafka3:19092"))

    def served():
        return output("sh", "-c", "openssl s_client -connect 127.0.0.1:9092 | openssl x509", input="")

    nodes = host.start_nodes()
    as_admin(*host.services["admin"]["entrypoint"], *host.services["admin"]["command"])
    as_admin("glasslog", "topic", "create", "orders", "--partitions", "1", "-b", "kafka1:19094",
             "--command-config", "secrets/client.properties")
    output("glasslog", "produce", "orders", *login("shop"), input=LINES)
    check("billing reads in a container what shop has written on the host", read() == LINES)
    check("shop cannot read",
          "authoriz" in refusal("glasslog", "consume", "orders", "--from-beginning", "--exit-at-end", *login("shop")))
    check("kafdrop cannot delete",
          "authoriz" in refusal("glasslog", "topic", "delete", "orders", *login("kafdrop")))
    (host.folder / "tls").write_text(
        f"security.protocol=SSL\nssl.truststore.type=PEM\nssl.truststore.location={secrets}/ca.pem\n")
    for port in (9092, 19092, 19093, 19094):
        check(f"port {port} rejects a client without a login",
              refusal("glasslog", "quorum", "describe", "-b", f"kafka1:{port}", "--request-timeout", "2000",
                      "--command-config", host.folder / "tls"))
    check("it has not even reached the authorizer", "ANONYMOUS" not in nodes[0].output())

    before = served()
    output(secrets.parent / "certificate.sh", secrets, "kafka1")
    as_admin("./reload.sh", "1", "kafka1:19094", "clients", "host", "nodes", "controller")
    check("a node presents its new certificate", any(served() != before for _ in range(20)))

    for node in nodes:
        node.kill()
    host.start_nodes()
    as_admin(*host.services["admin"]["entrypoint"], *host.services["admin"]["command"])
    check("records, users and rights last through a restart", read() == LINES)


main(try_nodes, prepare)

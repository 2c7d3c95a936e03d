"""What the tests of TLS, SASL and ACLs share."""
import struct

from harness.place import ROOT
from harness.ports import free_port

STORES = ROOT / "tests/golden/security"
CLUSTER_ID = "MDEyMzQ1Njc4OWFiY2RlZg"
API_VERSIONS = struct.pack(">ihhih", 10, 18, 0, 1, -1)
SECONDS_MAX = 60
OWN_STORES = (f"ssl.keystore.location={STORES}/server.p12\nssl.keystore.password=secret\n"
              f"ssl.truststore.location={STORES}/ca.pem\n")
RECORDS = "".join(f"{i} {'x' * 100}\n" for i in range(20_000))


def free_ports(count):
    """A list of free ports."""
    return [free_port() for _ in range(count)]


def write(path, text):
    """Writes a file, and returns its path."""
    path.write_text(text)
    return path


def new_node(cluster, number, text):
    """A node with these lines in its settings. It is not started."""
    settings = dict(line.split("=", 1) for line in text.splitlines())
    return cluster.configured({"node.id": number, **settings})


def launch_traced(node, *flags):
    """Starts the process with a trace in the file node.trace of its folder."""
    node.arguments = ["--trace", node.scratch / "node.trace", *flags]
    return node.launch()


def wait_until_listening(node):
    """Also checks that each setting has an effect."""
    node.logged("listening on")
    assert "without effect" not in node.log()


def refusal(glasslog, folder, text, *flags, code=2):
    """The errors of a node that does not start with these lines, which may be malformed."""
    config = write(folder / "server.properties", f"node.id=1\nlog.dirs={folder}/data\n{text}")
    return glasslog("broker", config, *flags, code=code, timeout=SECONDS_MAX).stderr

"""For the tests of an operator's mistakes: copies of nodes, and proof that no file changed."""
import shutil

CLUSTER = "q1Sh-9_ISia_zwGINzRvyQ"
QUORUM = "controller.quorum.bootstrap.servers"
IMPATIENT = {"initial.broker.registration.timeout.ms": 300}
SECONDS_MAX = 60


def new_node(cluster, settings):
    """A node that is not started. Without `listeners`, the system chooses its port."""
    node = cluster.configured({"listeners": "127.0.0.1:0", **settings})
    node.configure({"log.dirs": node.data})
    return node


def formatted(cluster, settings, *flags):
    """A new node of the cluster CLUSTER."""
    return new_node(cluster, settings).format("-t", CLUSTER, *flags)


def copy_of(cluster, node, changed_files):
    """A node with the same settings and data. A change is (old, new), or None to remove a file.
    It is made on purpose, so the checked copy of the file is removed."""
    other = new_node(cluster, node.config)
    shutil.copytree(node.data, other.data)
    for name, change in changed_files.items():
        path = other.data / name
        (other.data / f"{name}.checked").unlink(missing_ok=True)
        if change:
            path.write_text(path.read_text().replace(*change))
        else:
            path.rename(other.data.parent / name)
    return other


def fill(node, topic):
    """Creates a topic with one record."""
    node.run("topic", "create", topic)
    node.run("produce", topic, input="a\n")


def times_of_change(folder):
    """The time of the last change of the folder, and of everything in it. A node has a link in the folder of the
    metadata log while it holds the lock, so of that folder only the entries count."""
    return {path: path.name == "__cluster_metadata-0" or path.lstat().st_mtime_ns
            for path in [folder, *folder.rglob("*")]}

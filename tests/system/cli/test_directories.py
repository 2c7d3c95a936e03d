"""`storage format` and the broker read the directories and addresses of a node in the same way."""
import json

import pytest

pytestmark = [pytest.mark.quick, pytest.mark.timeout(120)]

FORMAT = "storage format -c node.properties -t MkU3OEVBNTcwNTJENDM2Qg"


def configure(terminal, directories, host="127.0.0.1"):
    (terminal.folder / "node.properties").write_text(
        f"process.roles=controller\nnode.id=1\nlisteners=CONTROLLER://{host}:9093\n"
        f"controller.listener.names=CONTROLLER\ncontroller.quorum.bootstrap.servers=127.0.0.1:9093\n{directories}\n")


@pytest.mark.parametrize("directories", [
    "log.dirs=a,b,b", "log.dirs=a,b,./b/", "log.dirs=a/,b\nmetadata.log.dir=a", "log.dirs=a,b\nmetadata.log.dir=b//"])
def test_a_directory_with_two_spellings_is_formatted_once(terminal, directories):
    configure(terminal, directories)

    terminal(f"{FORMAT} --standalone")

    assert len(json.loads(terminal.stdout("storage info -c node.properties --json"))["directories"]) == 2


@pytest.mark.parametrize("host", ["0.0.0.0", "[::]"])
def test_a_voter_is_not_stored_with_an_address_that_nobody_can_reach(terminal, host):
    configure(terminal, "log.dirs=a", host)

    assert "advertised.listeners" in terminal(f"{FORMAT} --standalone", code=2)
    configure(terminal, "log.dirs=a", "127.0.0.1")
    assert "nobody can connect" in terminal(f"{FORMAT} -I 1@{host}:9093:vzH3etEoRfGgHh8ISBSSTg", code=2)
    assert not (terminal.folder / "a").exists()


def test_a_broker_starts_in_a_directory_with_only_hidden_files(terminal):
    (terminal.folder / "data/.snapshot").mkdir(parents=True)
    (terminal.folder / "data/.gitkeep").touch()

    broker = terminal.start("broker --data data --listen 127.0.0.1:0")

    broker.wait_for("listening")
    assert (terminal.folder / "data/.snapshot").is_dir()


def test_format_refuses_a_file_that_the_node_would_refuse(terminal):
    configure(terminal, "log.dirs=a\nnum.partitions=x")

    assert "num.partitions=x is not valid" in terminal(f"{FORMAT} --standalone", code=2)
    assert not (terminal.folder / "a").exists()

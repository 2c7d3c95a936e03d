"""The commands of docs/how-to/run-a-campaign.md, with GNU parallel, ssh and Slurm on loopback.

In each test a part is killed. The report must say so, and its commands must lead to the results of a single run.
"""
import getpass
import json
import os
import re
import shlex
import shutil
import signal
import socket
import subprocess

import pytest

from harness.place import ROOT
from harness.terminal import until

pytestmark = [pytest.mark.examples, pytest.mark.serial, pytest.mark.timeout(600)]

SEEDS = 24
PAGE = (ROOT / "docs/how-to/run-a-campaign.md").read_text()
USER = getpass.getuser()


def command_with(words):
    """The one block of the page that has these words, with fewer seeds."""
    [block] = [block for block in re.findall(r"```sh\n(.*?)```", PAGE, re.DOTALL) if words in block]
    return block.replace("100000", str(SEEDS))


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


def is_open(port):
    with socket.socket() as client:
        return client.connect_ex(("127.0.0.1", port)) == 0


@pytest.fixture
def shell(terminal, tmp_path, monkeypatch):
    """A shell with this glasslog, for which the home is the folder of the test, and the host is localhost."""
    (tmp_path / "passwd").write_text(f"{USER}:x:{os.getuid()}:{os.getgid()}::{tmp_path}:/bin/sh\n")
    (tmp_path / "group").write_text(f"{USER}:x:{os.getgid()}:\n")
    for name, value in {"PATH": f"{os.path.dirname(terminal.program)}:{os.environ['PATH']}:/usr/sbin",
                        "HOME": tmp_path, "LD_PRELOAD": "libnss_wrapper.so", "NSS_WRAPPER_HOSTNAME": "localhost",
                        "NSS_WRAPPER_PASSWD": tmp_path / "passwd", "NSS_WRAPPER_GROUP": tmp_path / "group"}.items():
        monkeypatch.setenv(name, str(value))
    return terminal.of("/bin/sh")


def first_file_of_part_two(folder):
    return until(lambda: next((path for path in folder.rglob("part-2-of-4-*.jsonl") if path.stat().st_size), None),
                 lambda: "part 2 has no result")


def kill_part_two(folder):
    """The name of a file of results ends with the id of its process."""
    os.kill(int(first_file_of_part_two(folder).stem.rsplit("-", 1)[1]), signal.SIGKILL)


def fill_and_compare(terminal, shell, directories):
    gaps = json.loads(terminal.stdout(f"sim report --json {directories}", code=4))["gaps"]
    assert [gap["part"] for gap in gaps] == [{"number": 2, "count": 4}]

    shell("-c", gaps[0]["command"])

    whole = terminal.stdout(f"sim fuzz --seeds {SEEDS} --json")
    assert json.loads(terminal.stdout(f"sim report --json {directories}")) == json.loads(whole)


def test_gnu_parallel(terminal, shell, tmp_path):
    campaign = shell.start("-c", command_with("parallel glasslog"))
    kill_part_two(tmp_path)
    campaign.ends(1)

    fill_and_compare(terminal, shell, "results")


def test_gnu_parallel_over_ssh(terminal, shell, tmp_path):
    port = free_port()
    (tmp_path / ".ssh").mkdir(mode=0o700)
    shell("-c", "ssh-keygen -q -t ed25519 -N '' -f .ssh/key && dropbearkey -t ed25519 -f host-key")
    search_path = shlex.quote(os.environ["PATH"])
    (tmp_path / "login").write_text(f'PATH={search_path}\neval "$SSH_ORIGINAL_COMMAND"\n')
    (tmp_path / ".ssh/authorized_keys").write_text('command="sh login" ' + (tmp_path / ".ssh/key.pub").read_text())
    (tmp_path / ".ssh/config").write_text(
        f"Host *\nHostName 127.0.0.1\nPort {port}\nIdentityFile {tmp_path}/.ssh/key\n"
        "StrictHostKeyChecking accept-new\nLogLevel ERROR\n")
    server = shell.start("-c", f"exec dropbear -F -E -s -r host-key -P dropbear.pid -p 127.0.0.1:{port}")
    until(lambda: is_open(port), server.output)
    # The other machines are this one, whose home is the folder above.
    (tmp_path / "local").mkdir()

    campaign = shell.start("-c", "cd local\n" + command_with("--sshlogin"))
    kill_part_two(tmp_path)
    campaign.ends(0)

    fill_and_compare(terminal, shell, "local/results")


def test_a_job_array_of_slurm(terminal, shell, tmp_path, monkeypatch):
    ports = free_port(), free_port()
    (tmp_path / "slurm.conf").write_text(f"""
        ClusterName=test
        SlurmctldHost=localhost(127.0.0.1)
        SlurmctldPort={ports[0]}
        SlurmdPort={ports[1]}
        CommunicationParameters=NoCtldInAddrAny,NoInAddrAny
        SlurmUser={USER}
        SlurmdUser={USER}
        AuthInfo=socket={tmp_path}/munge.socket
        StateSaveLocation={tmp_path}/state
        SlurmdSpoolDir={tmp_path}/spool
        SlurmctldPidFile={tmp_path}/slurmctld.pid
        SlurmdPidFile={tmp_path}/slurmd.pid
        ProctrackType=proctrack/pgid
        SelectType=select/cons_tres
        SelectTypeParameters=CR_CPU
        SlurmdParameters=config_overrides
        MailProg=/bin/true
        NodeName=localhost NodeAddr=127.0.0.1 CPUs=4
        PartitionName=all Nodes=localhost Default=YES
        """)
    (tmp_path / "cgroup.conf").write_text("CgroupPlugin=cgroup/v1\n")
    monkeypatch.setenv("SLURM_CONF", str(tmp_path / "slurm.conf"))
    subprocess.run(["mungekey", "--keyfile", tmp_path / "munge.key"], check=True)
    # munged refuses a socket below a folder that others cannot enter, unless it is forced.
    munge = shell.start("-c", 'exec munged --foreground --force --socket "$PWD/munge.socket" --key-file munge.key '
                              "--pid-file munge.pid --seed-file munge.seed")
    until((tmp_path / "munge.socket").exists, munge.output)
    for daemon, port in zip(("slurmctld", "slurmd"), ports, strict=True):
        until(lambda port=port: is_open(port), shell.start("-c", f"exec {daemon} -D").output)
    shell.soon("idle", "-c sinfo")
    shutil.copy(ROOT / "docs/examples/campaign/campaign.sbatch", tmp_path)

    campaign = shell.start("-c", command_with("sbatch --wait"))
    kill_part_two(tmp_path)
    campaign.process.wait(300)

    fill_and_compare(terminal, shell, "results")

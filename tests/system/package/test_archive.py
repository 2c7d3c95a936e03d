"""The archive and the wheel of `./run release`, on minimal systems that have none of their libraries.

It needs root and debootstrap. GLASSLOG_DIST names the folder of the files, if it is not build/dist.
GLASSLOG_BARE_ROOTS names a folder in which the systems are kept for further runs.
To try build/dist-arm64 on another processor, here and in test_image.py, install qemu-user-static.
"""
import os
import re
import shutil
import sys
from pathlib import Path

import pytest

from harness.place import ROOT

pytestmark = [pytest.mark.manual, pytest.mark.timeout(3600)]

DIST = Path(os.environ.get("GLASSLOG_DIST", ROOT / "build/dist"))

WITH_THE_ARCHIVE = """
mkdir 'any where' && tar -xf /dist/*.tar.gz -C 'any where' --strip-components 1 && PATH="$PWD/any where/bin:$PATH"
cd 'any where'
try() {
    echo hello | kafka-console-producer.sh --bootstrap-server localhost:9092 --topic orders
    kafka-console-consumer --bootstrap-server localhost:9092 --topic orders --from-beginning --max-messages 1 \
        --group billing --timeout-ms 60000
    kill $! && wait $!
}
kafka-storage.sh format --standalone -t $(kafka-storage.sh random-uuid) -c config/server.properties
OPENSSL_MODULES=/nowhere kafka-server-start.sh config/server.properties \
    --override listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093,SSL://localhost:9094 \
    --override ssl.keystore.location=/dist/java-8.p12 --override ssl.keystore.password=secret & try
kafka-storage.sh format -t $(kafka-storage.sh random-uuid) -c config/kraft/server.properties
kafka-server-start.sh config/kraft/server.properties & try
zookeeper-server-start.sh -daemon config/zookeeper.properties
kafka-server-start.sh config/server-with-zookeeper.properties & try
glasslog sim run power-loss
glasslog-serde </dev/null || [ $? != 127 ]
"""
WITH_THE_WHEEL = """
python3 -m venv venv && venv/bin/pip install --no-index --find-links /dist glasslog pytest
venv/bin/glasslog --version
cat >test_it.py <<END
import subprocess
def test_it(bootstrap_servers, shared_bootstrap_servers):
    for address in (bootstrap_servers, shared_bootstrap_servers):
        subprocess.run(["venv/bin/glasslog", "topic", "create", "orders", "-b", address], check=True)
END
venv/bin/pytest test_it.py
"""


@pytest.fixture(params=["bookworm", "trixie"])
def in_bare_system(request, terminal, tmp_path):
    """Returns a function that runs a script as an ordinary user, with Python or without it."""
    if os.geteuid() != 0 or not shutil.which("debootstrap") or not list(DIST.glob("*.whl")):
        pytest.skip("needs root, debootstrap, and the files of ./run release")
    architecture = "arm64" if list(DIST.glob("*aarch64.whl")) else "amd64"
    root = Path(os.environ.get("GLASSLOG_BARE_ROOTS", tmp_path), f"{request.param}-{architecture}").resolve()

    def run(script, with_python):
        if not root.is_dir():
            terminal.of("debootstrap")("--variant=minbase --arch", architecture, request.param, root)
        shutil.rmtree(root / "dist", ignore_errors=True)
        (root / "dist").mkdir()
        for file in (*DIST.glob("*.whl"), *DIST.glob("*.tar.gz"), ROOT / "tests/golden/security/java-8.p12"):
            shutil.copy(file, root / "dist")
        if with_python:
            terminal.of(sys.executable)("-m pip download --quiet pytest --dest", root / "dist")
        # An overlay keeps Python, and all that the script writes, out of the system that is kept.
        install = "apt-get update -qq && apt-get install -qqy --no-install-recommends python3-venv" * with_python
        return terminal.of("unshare")("--mount --pid --fork sh -ec", f"""
            mkdir layer root; mount -t tmpfs tmpfs layer; mkdir layer/upper layer/work
            mount -t overlay overlay -o lowerdir={root},upperdir=layer/upper,workdir=layer/work root
            mount -t proc proc root/proc; mount --rbind /dev root/dev; echo 127.0.0.1 localhost > root/etc/hosts.own
            chroot root sh -ec '{install}'; mv root/etc/hosts.own root/etc/hosts
            unshare --net sh -ec 'ip link set lo up; chroot --userspec=65534:65534 root \\
                env -i PATH=/usr/bin HOME=/tmp bash -ec "cd; $0"' "$0"
            """, script)

    return run


def test_the_archive_needs_only_glibc(in_bare_system):
    assert in_bare_system(WITH_THE_ARCHIVE, with_python=False).count("Processed a total of 1 messages") == 3


def test_the_wheel_gives_pytest_a_broker(in_bare_system):
    assert "1 passed" in in_bare_system(WITH_THE_WHEEL, with_python=True)


def test_the_wheel_needs_no_newer_glibc_than_its_name_says(terminal, tmp_path):
    wheel = next(DIST.glob("*.whl"), None) or pytest.skip("needs the files of ./run wheel")
    shutil.unpack_archive(wheel, tmp_path, "zip")
    files = [*tmp_path.glob("glasslog_program/bin/*"), *tmp_path.glob("glasslog_program/lib/**/*.so*")]

    needed = re.findall(r"Name: GLIBC_2\.(\d+)", terminal.of("readelf")("--version-info", *files))

    assert max(map(int, needed)) <= int(re.search(r"manylinux_2_(\d+)", wheel.name)[1])

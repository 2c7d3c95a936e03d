"""A partition that nobody uses has no descriptor."""
import contextlib
import os
import subprocess
from pathlib import Path

import pytest
from storage.test_verify import COUNT, fill, numbers

from harness.waiting import eventually


def descriptors_of(node, folder):
    targets = []
    for link in Path(f"/proc/{node.process.pid}/fd").iterdir():
        with contextlib.suppress(FileNotFoundError):
            targets.append(os.readlink(link))
    return [target for target in targets if f"/{folder}/" in target]


def require_times_of_birth(node):
    if subprocess.check_output(["stat", "-c", "%W", node.data]).strip() == b"0":
        pytest.skip("this file system records no times of birth")


@pytest.fixture
def idle(cluster):
    node = cluster()
    require_times_of_birth(node)
    fill(node)
    assert descriptors_of(node, "orders-0")
    node.stop().start()
    eventually(lambda: not descriptors_of(node, "orders-0"), "the log keeps a descriptor", 60)
    return node


@pytest.mark.quick
def test_an_idle_partition_goes_on(idle):
    idle.run("produce", "orders", input=f"{COUNT}\n")
    assert numbers(idle) == list(range(COUNT + 1))


def test_a_consumer_does_not_skip_an_idle_segment_that_was_removed(idle):
    max(idle.data.glob("orders-0/*.log")).unlink()
    result = idle.run("consume", "orders", "--from-beginning", "--exit-at-end", "--timeout", "3000", code=None)
    assert result.returncode != 0
    idle.logged("the file is missing")


FAILING_SYNC = """
#include <cerrno>
#include <filesystem>
#include <sys/syscall.h>
#include <unistd.h>

extern "C" int fdatasync(int file) {
    const auto path = std::filesystem::read_symlink("/proc/self/fd/" + std::to_string(file));
    if (!exists(path.parent_path() / "fail")) return syscall(SYS_fdatasync, file);
    errno = EIO;
    return -1;
}
"""


@pytest.mark.parametrize("is_apart", [False, True], ids=["with the metadata", "apart"])
def test_a_failed_sync_of_an_idle_log_fails_its_directory(cluster, tmp_path, is_apart):
    library = tmp_path / "failing_sync.so"
    subprocess.run(["g++", "-shared", "-fPIC", "-xc++", "-", "-o", library], input=FAILING_SYNC, text=True, check=True)
    apart = {"metadata.log.dir": tmp_path / "metadata"} if is_apart else {}
    node = cluster(config={"glasslog.durable.acks": "false", **apart}, start=False)
    node.launch({**os.environ, "LD_PRELOAD": str(library)}).wait_for_answer()
    require_times_of_birth(node)
    fill(node)

    (node.data / "orders-0/fail").touch()

    words = "its replicas are offline" if is_apart else "stopping the broker, because its log directory has failed"
    eventually(lambda: words in node.log(), "the lost write goes unnoticed", 120)
    if not is_apart:
        assert node.process.wait(60) == 1

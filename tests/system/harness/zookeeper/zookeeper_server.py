"""A single `glasslog zookeeper` for the fixture `cluster`, and the command `glasslog zk`."""
import socket

from harness.broker import Broker
from harness.ports import free_port
from harness.programs import Command
from harness.terminal import until

JAAS = ("Server { org.apache.zookeeper.server.auth.DigestLoginModule required "
        'user_bob="bobs-word"; };')


def zk_at(program, servers):
    """A function that runs `glasslog zk`. It returns the output, or the errors of a command that
    is expected to fail."""
    def zk(*arguments, code=0, data=b""):
        done = Command(program)("zk", *arguments, "--server", servers, "--timeout", 60_000,
                                input=data, code=code)
        return (done.stderr if code else done.stdout).decode(errors="surrogateescape")
    return zk


class Server(Broker):
    """`config` is text for zoo.cfg, in which {secure} stands for a TLS port at `port` + 1."""

    def __init__(self, binary, config="", arguments=()):
        super().__init__(binary, None, arguments)
        self.port = free_port([0, 1])
        self.address = f"127.0.0.1:{self.port}"
        self.zk = zk_at(self.binary, self.address)
        self.config_path = self.scratch / "zoo.cfg"
        secure = f"secureClientPortAddress=127.0.0.1\nsecureClientPort={self.port + 1}"
        self.config_path.write_text(
            f"dataDir={self.data}\nclientPortAddress=127.0.0.1\nclientPort={self.port}\n"
            + (config or "").format(secure=secure))

    def command(self):
        return [self.binary, "zookeeper", self.config_path, *self.arguments]

    def wait_for_answer(self):
        def is_listening():
            self.check_alive()
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", self.port)) == 0
        until(is_listening, self.log_tail)

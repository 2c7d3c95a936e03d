#!/usr/bin/python3 -B
"""Checks compose.yaml without a container engine. Exit status: 0 passed, 1 failed, 77 cannot run here.

docker-compose validates the file. Then the commands of the three nodes run in a private network, in
which each service has its own loopback address, and socat publishes the ports.
"""
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent))

from kit import install  # noqa: E402
from kit.cluster import glasslog  # noqa: E402
from kit.processes import Failure, Process  # noqa: E402

NODES = ("kafka1", "kafka2", "kafka3")
UNSHARE = ["unshare", "--map-root-user", "--net", "--mount"]
LINES = "".join(f"{n}\n" for n in range(100))


def output(*command, **options):
    done = subprocess.run(command, capture_output=True, text=True, timeout=120, check=False, **options)
    if done.returncode != 0:
        raise Failure(f"{' '.join(map(str, command))}: {done.stderr}")
    return done.stdout


def check(what, holds):
    if not holds:
        raise Failure(what)
    print(f"ok: {what}", flush=True)


def read_services(folder):
    text = output("docker-compose", "-f", folder / "compose.yaml", "config")
    import yaml  # installed with docker-compose
    services = yaml.safe_load(text.replace("$$", "$"))["services"]
    ports = [port for service in services.values() for port in service.get("ports", [])]
    check("the file is valid, and publishes ports only on 127.0.0.1",
          all(port.startswith("127.0.0.1:") for port in ports))
    build = services["kafka1"]["build"]
    check("the Dockerfile exists", Path(build["context"], build["dockerfile"]).is_file())
    return services


class Host:
    """Stands in for the engine: it resolves names, publishes ports, and starts commands."""

    def __init__(self, services, folder):
        self.services, self.folder, self.processes = services, folder, []
        hosts = folder / "hosts"
        hosts.write_text("".join(f"127.0.1.{n} {name}\n" for n, name in enumerate(services, 1)))
        output("mount", "--bind", hosts, "/etc/hosts")
        output("ip", "link", "set", "lo", "up")
        (folder / "glasslog").symlink_to(glasslog())
        os.environ["PATH"] = f"{folder}:{os.environ['PATH']}"
        for name, service in services.items():
            for port in service.get("ports", []):
                address, outside, inside = port.removesuffix("/tcp").split(":")
                self.spawn(f"port-{outside}", ["socat", f"TCP-LISTEN:{outside},bind={address},fork",
                                               f"TCP:{name}:{inside}"])

    def spawn(self, name, command, **options):
        self.processes.append(Process(name, command, self.folder / f"{name}.log", **options).start())
        return self.processes[-1]

    def environment(self, name):
        return {**os.environ, **self.services[name].get("environment", {})}

    def directory(self, name):
        """The working directory of a service. Links stand in for the files that are mounted there."""
        service, folder = self.services[name], self.folder / name
        if not folder.exists():
            folder.mkdir()
            for source, target, *_ in (volume.split(":") for volume in service["volumes"]):
                if Path(target).parent == Path(service["working_dir"]):
                    (folder / Path(target).name).symlink_to(source)
        return folder

    def start(self, name):
        command = self.services[name]["entrypoint"] + self.services[name].get("command", [])
        return self.spawn(name, command, cwd=self.directory(name), env=self.environment(name))

    def wait_until_healthy(self, name):
        health = self.services[name]["healthcheck"]
        for _ in range(health["retries"]):
            for process in self.processes:
                process.check()
            try:
                return output("sh", "-c", health["test"], env=self.environment(name),
                              cwd=self.directory(name))
            except Failure:
                time.sleep(int(health["interval"].removesuffix("s")))
        raise Failure(f"{name} has not become healthy")

    def start_nodes(self):
        nodes = [self.start(name) for name in NODES]
        for name in NODES:
            self.wait_until_healthy(name)
        return nodes


def try_nodes(host):
    def read(server):
        return output("glasslog", "consume", "lines", "--from-beginning", "--exit-at-end", "-b", server)

    nodes = host.start_nodes()
    for server, expected in (("127.0.0.1:9093", [f"127.0.0.1:{port}" for port in (9092, 9093, 9094)]),
                             ("kafka2:19092", [f"{name}:19092" for name in NODES])):
        brokers = output("kcat", "-L", "-b", server)
        check(f"a client of {server} gets {expected}", all(address in brokers for address in expected))
    output("glasslog", "topic", "create", "lines", "--partitions", "1", "-b", "127.0.0.1:9092")
    output("glasslog", "produce", "lines", "-b", "127.0.0.1:9092", input=LINES)
    check("a container reads what the host has written", read("kafka3:19092") == LINES)
    for node in nodes:
        node.kill()
    host.start_nodes()
    check("the nodes keep their data when they start again", read("127.0.0.1:9094") == LINES)


def isolate():
    """Starts this program again, in its own network."""
    for name in ("docker-compose", "socat", "kcat"):
        install.command(name, name)
    install.command("ip", "iproute2")
    if subprocess.run([*UNSHARE, "true"], check=False).returncode != 0:
        raise install.Unavailable("this user may not create namespaces; run the test as root")
    os.execvp(UNSHARE[0], [*UNSHARE, sys.argv[0], "--inside"])


def main(test, prepare=lambda folder: HERE):
    """Calls `test(host)`. `prepare(temporary folder)` returns the folder with compose.yaml."""
    try:
        if sys.argv[1:] != ["--inside"]:
            isolate()
        with tempfile.TemporaryDirectory() as folder:
            host = Host(read_services(prepare(Path(folder))), Path(folder))
            try:
                test(host)
            finally:
                for process in host.processes:
                    process.kill()
    except install.Unavailable as problem:
        print(f"skipped: {problem}", file=sys.stderr)
        sys.exit(77)
    except Failure as problem:
        sys.exit(f"FAILED: {problem}")


if __name__ == "__main__":
    main(try_nodes)

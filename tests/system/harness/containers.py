"""Plays the services of a compose file from an image, without a container engine. It needs root.

Each container has its own namespaces for network, mounts, processes and host name, and an overlay
on the image. A further network namespace stands for the user's machine: it has the bridge, and
forwards the published ports.
"""
import contextlib
import json
import os
import shlex
import signal
import subprocess
import tarfile
from pathlib import Path

NETWORK = "172.30.0"
# Old guides run Docker in a virtual machine with this address.
MACHINE_ADDRESS = "192.168.99.100"


def run(*command):
    subprocess.run(list(map(str, command)), check=True, capture_output=True)


def words_of(command):
    return shlex.split(command) if isinstance(command, str) else list(command)


class Image:
    """The unpacked file of `docker save`."""

    def __init__(self, archive, folder):
        self.root = folder / "root"
        self.root.mkdir(parents=True)
        self.root.chmod(0o755)
        with tarfile.open(archive) as saved:
            manifest = json.load(saved.extractfile("manifest.json"))[0]
            self.config = json.load(saved.extractfile(manifest["Config"]))["config"]
            for layer in manifest["Layers"]:
                subprocess.run(["tar", "-xp", "--numeric-owner", "-C", self.root], check=True,
                               input=saved.extractfile(layer).read())


class Container:
    def __init__(self, project, name, service, image):
        self.project, self.name, self.service, self.image = project, name, service, image
        self.number = len(project.containers) + 2
        self.address = f"{NETWORK}.{self.number}"
        self.namespace = f"{project.machine}-{self.number}"
        self.hostname = service.get("hostname", f"c0ffee{self.number:06}")
        self.folder = project.folder / name
        self.root = self.folder / "root"
        self.process = None

    def names(self):
        return {self.name, self.hostname, self.service.get("container_name", self.name)}

    def log(self):
        return (self.folder / "log").read_text(errors="replace")

    def _in_root(self, words):
        """The command that runs `words` with the user and the variables of the container."""
        variables = [f"{key}={value}" for key, value in self.service.get("environment", {}).items()]
        return ["chroot", f"--userspec={self.image.config['User']}", self.root, "env", "-i", *self.image.config["Env"],
                f"HOSTNAME={self.hostname}", *variables,
                "sh", "-c", f'cd {self.image.config["WorkingDir"]} && exec "$@"', "sh", *words]

    def _mount_lines(self):
        """As in Docker, outer volumes come first, and the image's own are new unless the service mounts their paths."""
        sources = dict.fromkeys(self.image.config["Volumes"], "")
        for volume in self.service.get("volumes", []):
            source, target = volume.split(":")[:2]
            sources[target] = source
        for number, (target, source) in enumerate(sorted(sources.items())):
            inside = f"{self.root}{target}"
            if "/" not in source:  # A new volume begins as a copy of the image's folder.
                source = self.project.folder / f"volume-{source}" if source else self.folder / f"anonymous-{number}"
                yield f"[ -d {source} ] || cp -a {self.image.root}{target} {source}"
            elif not (source := self.project.file(source)).exists():
                continue
            yield f"mkdir -p {inside}" if source.is_dir() else f"mkdir -p {Path(inside).parent}; touch {inside}"
            yield f"mount --bind {source} {inside}"

    def start(self):
        """Starts a new container. Only its volumes are those of an earlier one."""
        run("rm", "-rf", self.folder)
        for part in ("root", "upper", "work"):
            (self.folder / part).mkdir(parents=True)
        own = self.service.get("command", [] if "entrypoint" in self.service else self.image.config["Cmd"])
        words = words_of(self.service.get("entrypoint", [])) + words_of(own)
        script = [f"mount -t overlay overlay -o lowerdir={self.image.root},upperdir={self.folder}/upper,"
                  f"workdir={self.folder}/work {self.root}",
                  f"mkdir {self.root}/proc {self.root}/dev", f"mount -t proc proc {self.root}/proc",
                  f"mount --rbind /dev {self.root}/dev", f"cp {self.project.hosts} {self.root}/etc/hosts",
                  f"hostname {self.hostname}", *self._mount_lines(),
                  "exec " + shlex.join(map(str, self._in_root(words)))]
        with open(self.folder / "log", "wb") as log:
            self.process = subprocess.Popen(
                ["ip", "netns", "exec", self.namespace, "unshare", "--mount", "--uts", "--pid", "--fork",
                 "sh", "-ec", "\n".join(script)], stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def pid(self):
        """The first process of the container."""
        return int(Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children").read_text())

    def execute(self, *words, **options):
        """Like `docker exec`."""
        return subprocess.run(["nsenter", "--all", "--target", str(self.pid()), *self._in_root(words)],
                              check=False, capture_output=True, text=True, timeout=120, **options)

    def is_healthy(self):
        kind, *words = self.service["healthcheck"]
        return self.execute(*(["sh", "-c", *words] if kind == "CMD-SHELL" else words)).returncode == 0

    def stop(self):
        """Like `docker stop`; returns the exit code."""
        os.kill(self.pid(), signal.SIGTERM)
        return self.process.wait(60)

    def kill(self):
        """The end of its first process ends all others. The end of `unshare` would leave them running."""
        while self.process.poll() is None:
            with contextlib.suppress(ValueError, OSError):  # It has not begun yet, or has just ended.
                os.kill(self.pid(), signal.SIGKILL)
            with contextlib.suppress(subprocess.TimeoutExpired):
                self.process.wait(1)


class Project:
    """`services` are those of a compose file. `images` has the keys kafka and zookeeper."""

    def __init__(self, services, images, folder):
        self.folder, self.hosts = folder, folder / "hosts"
        self.machine = f"glasslog-{os.getpid()}"
        self.containers = {}
        self._stack = contextlib.ExitStack()
        for name, service in services.items():
            image = images["zookeeper" if "zookeeper" in service["image"] else "kafka"]
            self.containers[name] = Container(self, name, service, image)

    def file(self, path):
        """Where a file that the compose file names must be."""
        return self.folder / "files" / os.path.normpath(f"/{path}").lstrip("/")

    def __enter__(self):
        self.hosts.write_text("127.0.0.1 localhost\n" + "".join(
            f"{one.address} {' '.join(one.names())}\n" for one in self.containers.values()))
        with self._stack:
            self._add_namespace(self.machine)
            self._ip(self.machine, "link add name br0 type bridge", f"addr add {NETWORK}.1/24 dev br0",
                     f"addr add {MACHINE_ADDRESS}/32 dev lo", "link set dev br0 up")
            for container in self.containers.values():
                self._connect(container)
                container.start()
                self._stack.callback(container.kill)
            self._stack = self._stack.pop_all()
        return self

    def __exit__(self, kind, *_):
        if kind is not None:
            for container in self.containers.values():
                print(f"--- {container.name}\n{container.log()[-3000:]}")
        self._stack.close()

    def outside(self, *words, knows_names=False, **options):
        """Runs a command on the user's machine, or with `knows_names` as in a further container."""
        script = f'mount --bind {self.hosts} /etc/hosts; exec "$@"' if knows_names else 'exec "$@"'
        return subprocess.run(["ip", "netns", "exec", self.machine, "sh", "-ec", script, "sh", *map(str, words)],
                              check=False, capture_output=True, text=True, **options)

    @staticmethod
    def _ip(namespace, *lines):
        subprocess.run(["ip", "-n", namespace, "-batch", "-"], input="\n".join(lines) + "\n", text=True, check=True)

    def _add_namespace(self, name):
        run("ip", "netns", "add", name)
        self._stack.callback(run, "ip", "netns", "delete", name)
        self._ip(name, "link set lo up")

    def _connect(self, container):
        self._add_namespace(container.namespace)
        end = f"veth{container.number}"
        self._ip(self.machine, f"link add {end} type veth peer name eth0 netns {container.namespace}",
                 f"link set {end} master br0 up")
        self._ip(container.namespace, f"addr add {container.address}/24 dev eth0", "link set eth0 up",
                 f"route add default via {NETWORK}.1")
        for outer, inner in (ports.split(":")[-2:] for ports in container.service.get("ports", []) if ":" in ports):
            forwarder = subprocess.Popen(
                ["ip", "netns", "exec", self.machine, "socat", f"TCP4-LISTEN:{outer},fork,reuseaddr,nodelay",
                 f"TCP4:{container.address}:{inner},nodelay"], stderr=subprocess.DEVNULL, start_new_session=True)
            self._stack.callback(forwarder.wait)
            self._stack.callback(os.killpg, forwarder.pid, signal.SIGKILL)

"""image.py BUILD OUT: writes the images glasslog and glasslog-zookeeper into OUT, for `docker load`.

They are built from scratch, with the programs of a Debian system, and differ in one variable.
They have the paths at which compose files and Testcontainers expect the scripts, tools, secrets and
data of the images that they replace. The scripts only call `glasslog container`.
"""
import re
import sys
import tarfile
import tempfile
from pathlib import Path

import programs

USER = 1000
HOME = "/home/appuser"
PROGRAM = "/opt/glasslog/bin/glasslog"
PATH = "/usr/local/bin:/usr/bin:/usr/sbin"
# Compose keeps a declared volume when it recreates a container. Kafka's images declare the folders `data` in these two,
# which would hide a user's volume at the parent. This way, the user's volume gets the data at either path.
VOLUMES = ["/var/lib/kafka", "/var/lib/zookeeper"]
CONFIG = [f"user={USER}:0", f"workingdir={HOME}", f"env=PATH={PATH}", "env=KAFKA_HOME=/opt/kafka",
          "env=container=oci",  # A listener without a host must be open to published ports.
          "exposedports=9092/tcp", *(f"volume={path}" for path in VOLUMES), "cmd=glasslog", "cmd=container"]

# Health checks and start scripts use these. BusyBox has all other usual commands.
DEBIAN_PROGRAMS = {"bash": "/bin/bash", "sh": "/bin/bash", "busybox": "/bin/busybox", "nc": "/bin/nc.openbsd"}
CERTIFICATES = "/etc/ssl/certs/ca-certificates.crt"
ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}

TOOL_FOLDERS = ["/usr/bin", "/opt/kafka/bin", "/opt/bitnami/kafka/bin"]

# The user 1000 and the group 0 can write here, as OpenShift and Bitnami's user 1001 need it. A new
# volume inherits that.
WRITABLE = [HOME, "/var/lib/kafka/data", "/var/lib/zookeeper/data", "/var/lib/zookeeper/log", "/kafka",
            "/bitnami/kafka/data", "/bitnami/zookeeper/data", "/data", "/datalog", "/conf",
            "/opt/zookeeper-3.4.13/data", "/opt/zookeeper-3.4.6/data",
            "/tmp/kafka-logs", "/tmp/kraft-combined-logs", "/etc/kafka/secrets", "/etc/confluent/docker",
            "/mnt/shared/config", "/opt/kafka/config", "/opt/bitnami/kafka/config/certs"]
WRITABLE_PARENTS = ["/etc/kafka", "/bitnami", "/opt/bitnami/kafka/config", *VOLUMES]

# The sample settings listen only on localhost, where a published port does not lead.
PUBLISHED_PORTS = {
    "listeners=PLAINTEXT://localhost:": "# Change the port in both of these lines.\n"
                                        "advertised.listeners=PLAINTEXT://localhost:9092\nlisteners=PLAINTEXT://:",
    "clientPortAddress=localhost\n": ""}

START = "exec glasslog container"
# People append lines to `configure` and `ensure`, such as one that formats with kafka.properties.
CONFLUENT = "/etc/confluent/docker"
SCRIPTS = {
    f"{CONFLUENT}/run": f"{CONFLUENT}/configure && {CONFLUENT}/ensure && exec {CONFLUENT}/launch",
    f"{CONFLUENT}/configure": "glasslog container --print >/etc/kafka/kafka.properties 2>/dev/null || true",
    f"{CONFLUENT}/ensure": "",
    f"{CONFLUENT}/bash-config": "",
    f"{CONFLUENT}/launch": START,
    "/etc/kafka/docker/run": START,
    "/usr/bin/start-kafka.sh": START,
    "/opt/bitnami/scripts/kafka/run.sh": START,
    "/run.sh": START,
    "/opt/bitnami/scripts/kafka/entrypoint.sh": 'exec "$@"',
    "/entrypoint.sh": 'exec "$@"',
    "/docker-entrypoint.sh": 'exec "$@"',
    "/usr/bin/zkServer.sh": 'if [ "$1" = status ]; then echo srvr | nc -w 2 localhost 2181 | grep Mode; '
                            "else exec glasslog container zookeeper; fi",
    "/usr/bin/zkCli.sh": 'if [ "$1" = -server ]; then shift; else set -- localhost:2181 "$@"; fi\n'
                         'exec zookeeper-shell "$@"',
}
FILES = {
    "/etc/passwd": f"root:x:0:0::/root:/bin/bash\nappuser:x:{USER}:0::{HOME}:/bin/bash\n",
    "/etc/group": "root:x:0:\n",
    "/etc/nsswitch.conf": "hosts: files dns\n",
}


def add_sample_settings(root):
    for folder in ("etc/kafka", "opt/kafka/config", "opt/bitnami/kafka/config"):
        programs.copy_sample_settings(root / folder)
        for file in (root / folder).rglob("*.properties"):
            text = file.read_text()
            for local, from_outside in PUBLISHED_PORTS.items():
                text = text.replace(local, from_outside)
            # Users mount their volumes there, and nothing empties the /tmp of a container.
            text = re.sub(r"#.*\n(.*)\$\{XDG_STATE_HOME\}/glasslog/", r"\1/tmp/glasslog-", text)
            file.write_text(text)
    # `glasslog container` would take these for files that the user has mounted, and add the variables to them.
    for file in root.glob("opt/**/config/server.properties"):
        file.unlink()


def fill_root(build, root):
    def inside(path):
        return root / str(path).lstrip("/")

    for folder in ("bin", "sbin", "lib", "lib64"):
        inside(f"/usr/{folder}").mkdir(parents=True)
        programs.link(root / folder, f"usr/{folder}")
    system = build.system
    build.make_relocatable(inside("/opt/glasslog"))
    for name, source in DEBIAN_PROGRAMS.items():
        programs.copy(system.file(source), inside(f"/usr/bin/{name}"))
    files = system.libraries_of([system.file(source) for source in DEBIAN_PROGRAMS.values()])
    files += [one for one in system.libraries_of(build.programs) if programs.OF_GLIBC.match(one.name)]
    for file in files:
        programs.copy(system.file(file), inside(file))
    programs.copy(CERTIFICATES, inside(CERTIFICATES))
    programs.link(inside("/usr/lib/ssl/cert.pem"), CERTIFICATES)
    system.copy_licences([*DEBIAN_PROGRAMS.values(), *files], inside("/opt/glasslog/share/licenses"))
    for name in set(system.run(inside("/usr/bin/busybox"), "--list").split()) - set(DEBIAN_PROGRAMS):
        programs.link(inside(f"/usr/bin/{name}"), "busybox")
    programs.link(inside("/usr/bin/glasslog"), PROGRAM)
    for name in build.tool_names():
        for folder in TOOL_FOLDERS:
            programs.link(inside(f"{folder}/{name}"), PROGRAM)
    add_sample_settings(root)
    # Health checks name tools relative to the root, or to the folder of ZooKeeper.
    for folder in ("bin", "opt", "usr"):
        programs.link(inside(f"{HOME}/{folder}"), f"/{folder}")
    for path, text in {**FILES, **{path: f"#!/bin/sh\n{text}\n" for path, text in SCRIPTS.items()}}.items():
        inside(path).parent.mkdir(parents=True, exist_ok=True)
        inside(path).write_text(text)
        inside(path).chmod(0o755 if path in SCRIPTS else 0o644)
    for folder in WRITABLE:
        inside(folder).mkdir(parents=True, exist_ok=True)


def with_owner(member):
    path = "/" + member.name
    is_writable = any(f"{path}/".startswith(f"{folder}/") for folder in WRITABLE + WRITABLE_PARENTS)
    member.uid, member.gid = USER if is_writable else 0, 0
    member.uname = member.gname = ""
    if member.isdir():
        member.mode = 0o1777 if path == "/tmp" else 0o775 if is_writable else 0o755
    return member


def main(build, out):
    out.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as name:
        scratch = Path(name)
        fill_root(build, scratch / "root")
        with tarfile.open(scratch / "root.tar", "w") as layer:
            for entry in sorted((scratch / "root").iterdir()):
                layer.add(entry, entry.name, filter=with_owner)

        layout = f"{scratch}/layout:latest"
        programs.output("umoci", "init", "--layout", scratch / "layout")
        programs.output("umoci", "new", "--image", layout)
        programs.output("umoci", "raw", "add-layer", "--image", layout, scratch / "root.tar")
        programs.output("umoci", "config", "--image", layout, "--architecture", ARCHITECTURES[build.system.machine],
                        *(f"--config.{setting}" for setting in CONFIG))
        for image, component in (("glasslog", "kafka"), ("glasslog-zookeeper", "zookeeper")):
            archive = out.resolve() / f"{image}-image.tar"
            archive.unlink(missing_ok=True)
            programs.output("umoci", "config", "--image", layout, f"--config.env=COMPONENT={component}")
            programs.output("skopeo", "--insecure-policy", "--tmpdir", scratch, "copy", f"oci:{layout}",
                            f"docker-archive:{archive}:{image}:latest")


if __name__ == "__main__":
    main(programs.Build(Path(sys.argv[1])), Path(sys.argv[2]))

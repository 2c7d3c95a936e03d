"""ZooKeeper's own shell: every command, then reconfig with real servers, then read-only mode."""
import base64
import hashlib
import re
import time

import pytest
from zookeeper.dialog import Dialog

pytestmark = pytest.mark.manual

END = "(ZooKeeper CLI version.*|Not connected)"
NOTHING = r"\A\s*\Z"
SUPER = "super:secret"


def digest(credentials):
    hashed = base64.b64encode(hashlib.sha1(credentials.encode()).digest()).decode()
    return f"{credentials.split(':')[0]}:{hashed}"


ANA = digest("ana:pw")
# Without local sessions, a read-only server of Apache's accepts no client.
CONFIG = {"tickTime": 1000, "reconfigEnabled": "true", "standaloneEnabled": "false",
          "localSessionsEnabled": "true", "localSessionsUpgradingEnabled": "true"}
PROPERTIES = {"readonlymode.enabled": "true", "zookeeper.enforceQuota": "true",
              "znode.container.checkIntervalMs": 500,
              "zookeeper.DigestAuthenticationProvider.superDigest": digest(SUPER)}

# command | a regular expression for its output, if it has any | the event that it causes
# A command after `until` is repeated until the output matches.
COMMANDS = rf"""
ls /                                  | ^\[zookeeper\]
create /a one                         | Created /a
create /a two                         | Node already exists: /a
create /missing/b                     | Node does not exist: /missing/b
create -s /a/n-                       | Created /a/n-0000000000
create -e /a/e                        | Created /a/e
create -e -s /a/e-                    | Created /a/e-0000000002
create /a/e/child                     | Ephemerals cannot have children
ls -s /a                              | \[e, e-0000000002, n-0000000000\].*numChildren = 3
ls -R /a                              | ^/a\n/a/e\n/a/e-0000000002\n/a/n-0000000000\n
getAllChildrenNumber /a               | ^3\n
getEphemerals /a/e-                   | ^\[/a/e-0000000002\]
set -v 1 /a two                       | version No is not valid
set -s -v 0 /a two                    | dataVersion = 1
get -s /a                             | ^two\n.*dataLength = 3
get /a/e                              | ^null
stat /a/e                             | ephemeralOwner = 0x[1-9a-f]
sync /a                               | Sync is OK
redo 0                                | ^\[a, zookeeper\]
history                               | - sync /a
delete /a                             | Node not empty: /a
delete -v 5 /a/e                      | version No is not valid
delete -v 0 /a/e
config -s                             | server.1=.*server.3=.*:participant;.*version=.*cZxid

create -c /box                        | Created /box
create /box/child                     | Created /box/child
delete /box/child
until stat /box                       | Node does not exist
create -t 500 /ttl                    | Created /ttl
until stat /ttl                       | Node does not exist

printwatches                          | printwatches is on
get -w /a                             | ^two
set /a three                          | | NodeDataChanged path:/a
ls -w /a                              | n-0000000000
create /a/b                           | Created | NodeChildrenChanged path:/a
stat -w /a/b                          | cZxid
delete /a/b                           | | NodeDeleted path:/a/b
addWatch -m PERSISTENT_RECURSIVE /a
create /a/b                           | Created | NodeCreated path:/a/b
set /a/b x                            | | NodeDataChanged path:/a/b
removewatches /a -a                   | | PersistentWatchRemoved path:/a
removewatches /a -a                   | No such watcher
addWatch -m PERSISTENT /a
set /a four                           | | NodeDataChanged path:/a
delete /a/b                           | | NodeChildrenChanged path:/a
removewatches /a -a                   | | PersistentWatchRemoved path:/a

create /q                             | Created /q
setquota -n 2 /q
listquota /q                          | quota for /q count=2,bytes=-1.*stat for /q count=1,bytes=0
create /q/a 123                       | Created /q/a
create /q/b 45                        | Created /q/b
listquota /q                          | stat for /q count=3,bytes=5
setquota -N 4 /q                      | Warning
create /q/c                           | Created /q/c
create /q/d                           | Quota has exceeded
delete /q/b
setquota -B 10 /q                     | Warning
set /q/a 12345678901                  | Quota has exceeded
set /q/a 1234567890
setquota -n 1 /q/a                    | has a parent /q which has a quota
delquota /q
listquota /q                          | quota for /q does not exist
create /q/d                           | Created /q/d
deleteall /q

whoami                                | ip: 127.0.0.1
create /secret x auth::cdrwa          | Acl is not valid
create /secret x digest:{ANA}:cdrwa   | Created /secret
get /secret                           | Insufficient permission
addauth digest ana:pw
whoami                                | digest: ana
get /secret                           | ^x
setAcl -v 3 /secret world:anyone:r    | version No is not valid
setAcl -s -v 0 /secret auth::ra,ip:127.0.0.0/8:w | aclVersion = 1
getAcl /secret                        | 'digest,'{re.escape(ANA)}\n: ra\n'ip,'127.0.0.0/8\n: w
set /secret y
create /secret/child                  | Insufficient permission
reconfig -remove 3                    | Insufficient permission
close                                 | | state:Closed
connect SERVERS                       | | state:SyncConnected
sync /                                | Sync is OK
ls /a                                 | ^\[n-0000000000\]
get /secret                           | Insufficient permission
addauth digest {SUPER}
get /secret                           | ^y
setAcl -R /a world:anyone:r
getAcl /a/n-0000000000                | 'world,'anyone\n: r\n
deleteall /a -b 1
ls /                                  | ^\[secret, zookeeper\]
"""


class Shell(Dialog):
    def __init__(self, servers, *arguments, state="SyncConnected"):
        super().__init__("org.apache.zookeeper.ZooKeeperMain", "-server", servers, *arguments)
        self.greeting, self.used = f"state:{state} ", {"version"}

    def __enter__(self):
        self.read_until(self.greeting)
        return self

    def output(self, command, event=""):
        """`version` marks the end of the output. Another thread prints events, at any moment."""
        self.used.add(command.split()[0])
        self.send(f"{command}\nversion")
        printed = self.read_until(END)
        if event not in printed:
            printed += self.read_until(event)
        return re.sub(rf"{END}\n|\n?WATCHER::\n\n?|WatchedEvent .*\n", "", printed)

    def expect(self, command, pattern="", event=""):
        deadline = time.monotonic() + (60 if command.startswith("until ") else 0)
        command, pattern = command.removeprefix("until "), pattern or NOTHING
        while not re.search(pattern, printed := self.output(command, event), re.DOTALL):
            assert time.monotonic() < deadline, f"'{command}' printed\n{printed}and not '{pattern}'"
            time.sleep(0.2)


@pytest.fixture
def ensemble(cluster):
    return cluster.ensemble(config=CONFIG, properties=PROPERTIES)


def test_every_command_works(ensemble):
    with Shell(ensemble.connect_string()) as shell:
        lines = COMMANDS.replace("SERVERS", ensemble.connect_string()).split("\n")
        for line in filter(None, lines):
            shell.expect(*map(str.strip, line.split("|")))
        listed = set(re.findall(r"^\t(\w+) ", shell.output("help"), re.MULTILINE))
        assert listed and listed - shell.used == {"quit"}, f"not tested: {listed - shell.used}"
        shell.send("quit")
        shell.process.wait(60)
    print(f"{len(listed)} commands in {len(list(filter(None, lines)))} steps")


def reconfig(ensemble, arguments, members):
    """It is repeated if the reply is lost, as it may be when the leader is removed."""
    with Shell(members[-1].address if "remove" in arguments else members[0].address) as shell:
        shell.expect(f"addauth digest {SUPER}")
        shell.expect(f"reconfig -v ffffffffff {arguments}", "version No is not valid")
        shell.expect(f"until reconfig {arguments}", "Committed new configuration")
    wanted = [f"server.{node.id}={node.member()}" for node in members]
    for node in members:
        ensemble.wait(f"server {node.id} to have the members {wanted}", lambda: wanted == sorted(
            line for line in node.ask("conf").splitlines() if line.startswith("server.")))
    print(f"reconfig {arguments.split('=')[0]}: members {[node.id for node in members]}")


def test_reconfig_replaces_two_servers(ensemble):
    """Replaces two servers. In the end only the new ones run, so their votes are what counts."""
    members = list(ensemble.nodes)
    with Shell(members[0].address) as shell:
        shell.expect("create /before kept", "Created")
    for _ in range(2):
        members.append(new := ensemble.add())
        new.wait_for_answer()
        ensemble.wait(f"server {new.id} to follow the leader", new.mode)
        reconfig(ensemble, f"-add server.{new.id}={new.member()}", members)
    for _ in range(2):
        leader = ensemble.wait_until_calm()
        members.remove(old := leader if leader.id <= 3 else members[0])
        reconfig(ensemble, f"-remove {old.id}", members)
        old.kill()
    for node in members:
        node.kill()
    for node in members[1:]:
        node.launch()
    ensemble.wait_until_calm()
    with Shell(members[-1].address) as shell:
        shell.expect("get /before", "^kept")
        shell.expect("create /after", "Created")


def test_read_only_mode_lasts_while_there_is_no_quorum(ensemble):
    survivor, *others = ensemble.nodes
    with Shell(survivor.address) as shell:
        shell.expect("create /before kept", "Created")
    for node in others:
        node.kill()
    ensemble.wait("read-only mode", lambda: survivor.ask("isro") == "ro")
    with Shell(survivor.address, "-r", state="ConnectedReadOnly") as shell:
        shell.expect("get /before", "^kept")
        shell.expect("create /after", "Not a read-only call")
        others[0].launch()
        shell.read_until("state:SyncConnected")
        shell.expect("create /after", "Created")

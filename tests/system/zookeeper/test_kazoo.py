"""kazoo's own test suite, unmodified.

The suite starts its servers itself, as `java … QuorumPeerMain zoo.cfg`. A script named java,
first in PATH, becomes the server under test, with the same zoo.cfg and system properties.
"""
import os
import shlex
import shutil
import signal
import subprocess
import sys
from xml.etree import ElementTree

import pytest

from harness import place
from harness.ports import free_port
from harness.zookeeper import jars
from harness.zookeeper.ensemble import APACHE_MAIN

pytestmark = [pytest.mark.manual, pytest.mark.timeout(3600)]

PASSED_MIN = 490  # of 493: two need Kerberos, and one runs only in kazoo's CI
SCRIPT = """#!/bin/bash
properties=()
for word; do [[ $word == -D* ]] && properties+=("$word"); done
exec {command} >>{log} 2>&1
"""


def write_java(options, programs, scratch):
    if options.apache:
        java = shlex.join([shutil.which("java"), *jars.java("zookeeper")[1:]])
        command = f'{java} "${{properties[@]}}" {APACHE_MAIN} "${{@: -1}}"'
    else:
        program = shlex.quote(str(programs["glasslog"]))
        command = f'{program} zookeeper "${{@: -1}}" "${{properties[@]}}"'
    log = shlex.quote(str(scratch / "servers.log"))
    (scratch / "java").write_text(SCRIPT.format(command=command, log=log))
    (scratch / "java").chmod(0o755)


def run_pytest(options, scratch):
    environment = {**os.environ, "PATH": f"{scratch}:{os.environ['PATH']}", "TMPDIR": str(scratch),
                   "ZOOKEEPER_CLASSPATH": "unused", "ZOOKEEPER_VERSION": "3.9.3",
                   "ZOOKEEPER_PORT_OFFSET": str(free_port(range(30)))}
    environment.pop("CI", None)  # which makes the suite expect the machines of kazoo's CI
    command = [sys.executable, "-m", "pytest", "--pyargs", "kazoo.tests", "-q", "-rfEs",
               "--tb=short", "--show-capture=no", "--disable-warnings", "--timeout=300",
               "--junitxml=report.xml", "-p", "no:cacheprovider",
               "-k", " or ".join(options.only or [])]
    with subprocess.Popen(command, cwd=scratch, env=environment, process_group=0) as suite:
        try:
            os.waitid(os.P_PID, suite.pid, os.WEXITED | os.WNOWAIT)
        finally:
            os.killpg(suite.pid, signal.SIGKILL)  # servers that an interrupted suite leaves


def test_the_suite_of_kazoo_passes(options, programs):
    place.install("kazoo")
    place.install("kazoo-suite")
    scratch = place.scratch("kazoo")
    write_java(options, programs, scratch)
    print(f"the servers log to {scratch / 'servers.log'}, which is kept if the test fails")
    run_pytest(options, scratch)
    assert (scratch / "report.xml").exists(), "the suite ended without a report"
    counts = ElementTree.parse(scratch / "report.xml").find("testsuite").attrib
    failed = int(counts["failures"]) + int(counts["errors"])
    passed = int(counts["tests"]) - int(counts["skipped"]) - failed
    assert not failed and passed >= (1 if options.only else PASSED_MIN), \
        f"{passed} of kazoo's tests passed, and {failed} failed"
    shutil.rmtree(scratch)

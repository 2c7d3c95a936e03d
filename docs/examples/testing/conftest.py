import subprocess

import pytest


@pytest.fixture
def bootstrap_servers():
    """The address of an empty broker, for one test."""
    with subprocess.Popen(["glasslog", "broker", "--temporary"],
                          stdout=subprocess.PIPE, text=True) as broker:
        address = broker.stdout.readline().strip()
        assert address, "the broker did not start"
        yield address
        broker.terminate()

"""The HTTP ports of nodes and of other servers on this machine."""
import urllib.request

from harness.waiting import SECONDS_MAX


def get(address, path):
    """The text of a page. A proxy that the environment names could not reach the address."""
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(f"http://{address}{path}", timeout=SECONDS_MAX) as response:
        return response.read().decode()

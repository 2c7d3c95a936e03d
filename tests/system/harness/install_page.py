"""The commands of docs/install.md."""
import re

from harness.place import ROOT


def steps():
    """The blocks of shell commands as one script, up to the renewal of the certificate."""
    page = (ROOT / "docs/install.md").read_text()
    return "".join(re.findall(r"^```sh\n(.*?)^```$", page, re.M | re.S))

"""The commands of docs/how-to/install.md."""
import re

from harness.place import ROOT


def steps():
    """The blocks of shell commands as one script, up to the renewal of the certificate."""
    page = (ROOT / "docs/how-to/install.md").read_text()
    return "".join(re.findall(r"^```sh\n(.*?)^```$", page, re.M | re.S))

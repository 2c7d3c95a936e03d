"""Every client with every feature that it has: table.py lists the cells, features.py the checks."""
import re

import pytest
from matrix import features, table

from harness import place
from harness.loads.members import command_of

ONLY_IN_SOAK = "the clients for Go run in the tier soak"
CELLS = [pytest.param(client, feature, id=f"{client.name}-{feature.replace(' ', '_')}")
         for client in table.CLIENTS
         for feature, cell in zip(table.FEATURES, client.cells, strict=True)
         if cell is table.TESTED]


@pytest.mark.parametrize(("client", "feature"), CELLS)
def test_the_feature_works(cluster, options, tmp_path, client, feature):
    if client.tier == "soak" and not options.full:
        pytest.skip(ONLY_IN_SOAK)
    command_of(client.program)  # It installs the client, or skips the test, before a broker starts.
    check = getattr(features, f"check_{feature.lower().replace(' ', '_')}")
    protocol = "SASL_PLAINTEXT" if feature == "SCRAM" else "PLAINTEXT"

    check(features.Site(cluster, tmp_path, protocol), client.program)


def test_an_older_franz_go_acknowledges_on_a_second_connection(cluster, options, tmp_path):
    """Release 1.22.0 does so; the release in the table uses the connection of ShareFetch."""
    if not options.full:
        pytest.skip(ONLY_IN_SOAK)
    place.install("franz-go-older")
    site = features.Site(cluster, tmp_path)

    features.check_share_groups(site, "franz-go-older")

    fetching = {one.connection for one in site.tap.of("ShareFetch")}
    assert any(one.connection not in fetching for one in site.tap.of("ShareAcknowledge"))


def test_the_table_describes_the_pinned_versions():
    for client in table.CLIENTS:
        path, prefix = client.pin
        pinned = re.search(re.escape(prefix) + r"([\d.]+)", (place.HERE / path).read_text())[1]
        assert pinned == client.version, f"check which features {client.name} {pinned} has"


@pytest.mark.quick
def test_the_results_have_the_table():
    text = (place.ROOT / "tests/results/clients.tsv").read_text()

    assert text.endswith(table.published()), f"clients.tsv must end with:\n{table.published()}"

"""Pairs of features that meet, each on a cluster of its own, with kill -9 in the middle."""
import pytest
from seams.site import CONFIG, KINDS, Site


@pytest.fixture
def nodes(cluster):
    return cluster(KINDS, CONFIG)


@pytest.fixture
def site(cluster, nodes, glasslog):
    return cluster.adopt(Site(nodes, glasslog.path)).prepare()

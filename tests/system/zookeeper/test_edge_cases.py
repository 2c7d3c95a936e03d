"""45 edge cases, asked with plain bytes and compared with the responses of Apache ZooKeeper."""
import pytest
from judges.zookeeper import edges


@pytest.mark.quick
def test_edge_cases_have_the_responses_of_zookeeper(cluster):
    ensemble = cluster.ensemble()
    leader = ensemble.wait_for_leader()
    followers = [node.address for node in ensemble.nodes if node is not leader]

    count, differences = edges.compare(leader.address, followers)

    assert not differences, "\n".join(differences)
    assert count == 45
    for node in ensemble.nodes:
        node.check_alive()

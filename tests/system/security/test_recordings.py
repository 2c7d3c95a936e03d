"""Rights and logins, compared with the recordings of Apache Kafka 4.3.1."""

import re

import pytest
from judges.security import authorization, logins, rules
from security.node import SecureNode, make_world

# Glasslog differs on purpose. It serves no telemetry, and a ShareFetch for no records needs no right.
# Before a login it accepts only small requests, closes without a response to any other API, and
# gives an unknown user of SCRAM an invented salt.
OTHER_RIGHTS = re.compile(r"\w*Telemetry\w* |ShareFetch 1 lacking \['READ Topic:\w+'\]: \{\},")
OTHER_LOGINS = {
    "request between handshake and token",
    "renewal begun, then a request instead of the token",
    "SCRAM, user with no credential for this mechanism",
    "SCRAM, unknown user",
    "length 524288 before the login, nothing follows",
    "token of 524000 bytes",
}


def test_every_api_needs_the_same_rights_as_in_kafka(cluster, tmp_path):
    node = cluster(kind=SecureNode, world=make_world(tmp_path))

    count, differences = authorization.compare(node.base)

    assert [line for line in differences if not OTHER_RIGHTS.match(line)] == []
    assert count == 256
    node.check_alive()


@pytest.mark.quick
@pytest.mark.parametrize("allows_everyone", [False, True])
def test_sets_of_acls_allow_the_same_as_in_kafka(cluster, tmp_path, allows_everyone):
    config = {"allow.everyone.if.no.acl.found": "true"} if allows_everyone else {}
    node = cluster(
        config=config, kind=SecureNode, world=make_world(tmp_path, has_java_stores=False)
    )

    assert rules.compare(node.base, allows_everyone) == (277, [])
    node.check_alive()


@pytest.mark.manual
def test_good_and_bad_logins_end_as_in_kafka(cluster, tmp_path):
    node = cluster(kind=SecureNode, world=make_world(tmp_path))

    count, differences = logins.compare(node.base, node.world)

    assert set(differences) == OTHER_LOGINS, differences
    assert count == 67
    node.check_alive()

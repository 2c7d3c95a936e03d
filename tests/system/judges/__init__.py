"""The judges: programs that ask a server and compare its responses with tests/golden.

They share no code with Glasslog, so that a mistake cannot be on both sides of a comparison. Those
with a command line run from tests/system, and also with Apache Kafka or ZooKeeper as the server:

    python3 -m judges.behaviour --help    810 edge cases of the Kafka protocol
    python3 -m judges.decode --help       hex of requests, responses and records to JSON
    python3 -m judges.schema_diff --help  message definitions
    judges.security                       logins, rights and real clients
    judges.zookeeper                      45 edge cases of the ZooKeeper protocol
    engines/, judges.kafdrop              jobs of other programs, which check their own results
"""

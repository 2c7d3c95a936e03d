"""Areas wire (frames and garbage), controller, sasl."""

import struct

from judges.behaviour.connection import SCHEMA, request_bytes
from judges.behaviour.judge import RUN, Answer, Missing, case, observed_case, raw_case
from judges.behaviour.steps import make

SOFTWARE = {"ClientSoftwareName": "a", "ClientSoftwareVersion": "1"}


def header(key, ver, corr=7, client=b"golden"):
    """A request header v1: every version of every API begins so."""
    return struct.pack(">hhih", key, ver, corr, len(client)) + client


AV3 = b"\x00" + b"\x02a\x021\x00"  # empty header tags, then ApiVersions v3: "a", "1", no tags


def area_wire():
    raw, av = raw_case, "ApiVersions"
    raw("ApiVersions v99, v3-like body", header(18, 99) + AV3, av, 99, decode=(18, 99))
    raw("ApiVersions v99, no body at all, header v1", header(18, 99), av, 99, decode=(18, 99))
    raw(
        "ApiVersions v99, 8 header bytes only",
        struct.pack(">hhi", 18, 99, 7),
        av,
        99,
        decode=(18, 99),
    )
    raw("ApiVersions v-1", header(18, -1), av, -1, decode=(18, 0))
    raw("ApiVersions v5 (one above)", header(18, 5) + AV3, av, 5, decode=(18, 99))
    raw(
        "ApiVersions v3, client software name with a space",
        header(18, 3) + b"\x00" + b"\x04a b\x021\x00",
        av,
        3,
        decode=(18, 3),
    )
    raw(
        "ApiVersions v3, empty name and version",
        header(18, 3) + b"\x00\x01\x01\x00",
        av,
        3,
        decode=(18, 3),
    )
    raw(
        "ApiVersions v3, unknown tags in header and body",
        header(18, 3) + b"\x01\x63\x02ab" + b"\x02a\x021" + b"\x01\x64\x03xyz",
        av,
        3,
        decode=(18, 3),
    )
    raw(
        "ApiVersions v3, 4 bytes after the body",
        header(18, 3) + AV3 + b"\0\0\0\0",
        av,
        3,
        decode=(18, 3),
    )
    raw("ApiVersions v3, body missing", header(18, 3), av, 3, decode=(18, 3))
    raw("ApiVersions v0, null client id", struct.pack(">hhih", 18, 0, 7, -1), av, 0, decode=(18, 0))
    raw("ApiVersions v0, correlation id -5", header(18, 0, -5), av, 0, decode=(18, 0))
    raw(
        "ApiVersions v0, client id length -2",
        struct.pack(">hhih", 18, 0, 7, -2),
        av,
        0,
        decode=(18, 0),
    )
    raw(
        "ApiVersions v0, client id longer than the frame",
        struct.pack(">hhih", 18, 0, 7, 500) + b"abc",
        av,
        0,
    )
    raw(
        "ApiVersions v0, client id not UTF-8",
        struct.pack(">hhih", 18, 0, 7, 3) + b"\xff\xfe\xfd",
        av,
        0,
        decode=(18, 0),
    )
    raw(
        "ApiVersions v0, 10 bytes after the body", header(18, 0) + b"\1" * 10, av, 0, decode=(18, 0)
    )
    raw("api key 999", header(999, 0))
    raw("api key -1", header(-1, 0))
    raw("api key 4 (LeaderAndIsr, removed)", header(4, 0) + b"\0" * 20)
    raw("api key 93", header(93, 0) + b"\0\0")
    raw(
        "GetTelemetrySubscriptions without a receiver",
        header(71, 0) + b"\0" + b"\0" * 16 + b"\0",
        "GetTelemetrySubscriptions",
        0,
        decode=(71, 0),
    )
    for api, k in (
        ("Metadata", 3),
        ("OffsetCommit", 8),
        ("FindCoordinator", 10),
        ("CreateTopics", 19),
        ("InitProducerId", 22),
        ("DescribeCluster", 60),
    ):
        raw(f"{api} v99", header(k, 99) + b"\0" * 12, api, 99)
    raw("Metadata v-1", header(3, -1) + b"\0" * 8, "Metadata", -1)
    raw("OffsetCommit v0 (removed)", header(8, 0) + b"\0" * 12, "OffsetCommit", 0)
    raw(
        "InitProducerId v6 (unstable)",
        header(22, 6)
        + b"\0"
        + SCHEMA.requests[22].encode({"TransactionalId": None, "TransactionTimeoutMs": 1000}, 5),
        "InitProducerId",
        6,
    )
    raw("Metadata v13, body cut in the middle", header(3, 13) + b"\0\x05\0\0", "Metadata", 13)
    raw(
        "Metadata v13, array length 2^31",
        header(3, 13) + b"\0\x80\x80\x80\x80\x08\0",
        "Metadata",
        13,
    )
    raw(
        "Metadata v1, array length 1000000 in 4 bytes",
        header(3, 1) + struct.pack(">i", 1000000),
        "Metadata",
        1,
    )
    raw("Metadata v1, array length -2", header(3, 1) + struct.pack(">i", -2), "Metadata", 1)
    raw(
        "Metadata v1, 6 bytes after the body",
        header(3, 1) + struct.pack(">i", 0) + b"\1" * 6,
        "Metadata",
        1,
        decode=(3, 1),
    )
    raw(
        "Metadata v12 without header tags (header v1)",
        header(3, 12) + SCHEMA.requests[3].encode({"Topics": []}, 12),
        "Metadata",
        12,
    )
    raw(
        "DescribeConfigs v4, bool byte 7",
        header(32, 4) + b"\0\x01\x07\x00\x00",
        "DescribeConfigs",
        4,
        decode=(32, 4),
    )
    raw("frame of length 0", struct.pack(">i", 0), framed=False)
    raw("frame of 4 bytes", b"\0\x12\0\0")
    raw("length -1", struct.pack(">i", -1), framed=False)
    raw("length -2147483648", struct.pack(">i", -(1 << 31)), framed=False)
    raw("length 2147483647", struct.pack(">i", (1 << 31) - 1) + b"abc", framed=False)
    raw(
        "length 104857601 (one above socket.request.max.bytes)",
        struct.pack(">i", 104857601),
        framed=False,
    )
    raw("length 104857600, nothing follows", struct.pack(">i", 104857600), framed=False)
    raw("half a frame (100 announced, 20 sent)", struct.pack(">i", 100) + b"\0" * 20, framed=False)
    raw("GET / HTTP/1.1", b"GET / HTTP/1.1\r\nHost: a\r\n\r\n", framed=False)
    raw("TLS ClientHello bytes", bytes.fromhex("16030100a5010000a10303") + b"\0" * 40, framed=False)
    raw("64 bytes of 0xff in a frame", b"\xff" * 64)
    five_pipelined()
    c = RUN.connect()
    first = c if isinstance(c, Missing) else first_api_versions(c)
    case(
        "second ApiVersions on one connection",
        av,
        3,
        {"ClientSoftwareName": "b", "ClientSoftwareVersion": "2"},
        conn=c,
        needs=[first],
    )
    c.close()
    case(
        "controller-only BrokerHeartbeat on a broker listener",
        "BrokerHeartbeat",
        1,
        {
            "BrokerId": 1,
            "BrokerEpoch": 1,
            "CurrentMetadataOffset": 1,
            "WantFence": False,
            "WantShutDown": False,
        },
    )
    case("Vote on a broker listener", "Vote", 2, {"ClusterId": None, "Topics": []})
    case(
        "Envelope on a broker listener",
        "Envelope",
        0,
        {"RequestData": "00", "RequestPrincipal": None, "ClientHostAddress": "7f000001"},
    )
    case(
        "Metadata on the controller listener", "Metadata", 12, {"Topics": []}, listener="controller"
    )
    case(
        "Produce on the controller listener",
        "Produce",
        12,
        {"TransactionalId": None, "Acks": 1, "TimeoutMs": 1, "TopicData": []},
        listener="controller",
    )


def five_pipelined():
    """Five ApiVersions requests in one write: the correlation ids must come back in the same
    order."""
    c, order = RUN.connect(), []
    if not isinstance(c, Missing):
        c.send(
            b"".join(struct.pack(">i", len(x)) + x for x in (header(18, 0, i) for i in range(1, 6)))
        )
        for _ in range(5):
            a = c.recv()
            order.append(
                struct.unpack(">i", a[:4])[0] if isinstance(a, bytes) and len(a) >= 4 else a
            )
    observed_case(
        "five pipelined requests: correlation ids answered in order [1, 2, 3, 4, 5]",
        "ApiVersions",
        0,
        {"order": str(order)},
        c.alive(),
    )
    c.close()


def first_api_versions(c):
    c.frame(request_bytes("ApiVersions", 3, SOFTWARE, 1, "golden"))
    return Answer("the first ApiVersions", isinstance(c.recv(), bytes), None)


def area_controller():
    full, wide, node = make("full"), make("wide", 3), RUN.node

    def ctl(what, api, ver, body):
        return case(what, api, ver, body, listener="controller")

    def bh(what, broker, epoch):
        return ctl(
            "BrokerHeartbeat " + what,
            "BrokerHeartbeat",
            1,
            {
                "BrokerId": broker,
                "BrokerEpoch": epoch,
                "CurrentMetadataOffset": 1,
                "WantFence": False,
                "WantShutDown": False,
            },
        )

    ctl("Vote wrong cluster id", "Vote", 2, {"ClusterId": "x", "VoterId": node, "Topics": []})
    ctl("Vote no topics", "Vote", 2, {"ClusterId": None, "VoterId": node, "Topics": []})
    bh("unknown broker", 77, 1)
    bh("wrong epoch", node, 999999)
    ctl(
        "BrokerRegistration wrong cluster id",
        "BrokerRegistration",
        4,
        {
            "BrokerId": 5,
            "ClusterId": "x",
            "IncarnationId": full.id,
            "Listeners": [],
            "Features": [],
            "Rack": None,
            "LogDirs": [wide.id],
        },
    )
    ctl(
        "AllocateProducerIds wrong epoch",
        "AllocateProducerIds",
        0,
        {"BrokerId": node, "BrokerEpoch": 12345},
    )
    change = {
        "TopicId": full.id,
        "Partitions": [
            {
                "PartitionIndex": 0,
                "LeaderEpoch": 0,
                "NewIsrWithEpochs": [{"BrokerId": node}],
                "LeaderRecoveryState": 0,
                "PartitionEpoch": 0,
            }
        ],
    }
    ctl(
        "AlterPartition stale broker epoch",
        "AlterPartition",
        3,
        {"BrokerId": node, "BrokerEpoch": 12345, "Topics": [change]},
    )
    ctl(
        "AlterPartition stale broker epoch, no topics",
        "AlterPartition",
        3,
        {"BrokerId": node, "BrokerEpoch": 12345, "Topics": []},
    )
    ctl(
        "AssignReplicasToDirs wrong epoch",
        "AssignReplicasToDirs",
        0,
        {"BrokerId": node, "BrokerEpoch": 12345, "Directories": []},
    )
    ctl(
        "FetchSnapshot unknown snapshot",
        "FetchSnapshot",
        1,
        {
            "ReplicaId": -1,
            "MaxBytes": 1000,
            "Topics": [
                {
                    "Name": "__cluster_metadata",
                    "Partitions": [
                        {
                            "Partition": 0,
                            "CurrentLeaderEpoch": 1,
                            "SnapshotId": {"EndOffset": 1, "Epoch": 1},
                            "Position": 0,
                        }
                    ],
                }
            ],
        },
    )
    ctl(
        "CreateTopics straight to the controller listener",
        "CreateTopics",
        7,
        {
            "Topics": [
                {
                    "Name": full,
                    "NumPartitions": 1,
                    "ReplicationFactor": 1,
                    "Assignments": [],
                    "Configs": [],
                }
            ],
            "timeoutMs": 3000,
            "validateOnly": False,
        },
    )
    ctl(
        "Fetch __cluster_metadata by a consumer",
        "Fetch",
        12,
        {
            "ReplicaId": -1,
            "MaxWaitMs": 100,
            "MinBytes": 0,
            "MaxBytes": 1000,
            "IsolationLevel": 0,
            "SessionId": 0,
            "SessionEpoch": -1,
            "Topics": [
                {
                    "Topic": "__cluster_metadata",
                    "Partitions": [
                        {
                            "Partition": 0,
                            "CurrentLeaderEpoch": -1,
                            "FetchOffset": 0,
                            "LastFetchedEpoch": -1,
                            "LogStartOffset": -1,
                            "PartitionMaxBytes": 1000,
                        }
                    ],
                }
            ],
            "ForgottenTopicsData": [],
            "RackId": "",
        },
    )


def area_sasl():
    good = RUN.login
    user = good.split(b"\0")[1]
    metadata, versions, hello = (
        ("Metadata", 12, {"Topics": []}),
        ("ApiVersions", 3, SOFTWARE),
        ("SaslHandshake", 1, {"Mechanism": "PLAIN"}),
    )

    def token(b):
        return "SaslAuthenticate", 2, {"AuthBytes": b.hex()}

    case("Metadata before authentication on a SASL listener", *metadata, listener="sasl", timeout=3)
    case("ApiVersions before authentication", *versions, listener="sasl")
    raw_case(
        "ApiVersions v99 before authentication",
        header(18, 99) + AV3,
        "ApiVersions",
        99,
        listener="sasl",
        decode=(18, 99),
    )
    case("SaslHandshake on a PLAINTEXT listener", *hello)
    case("SaslAuthenticate on a PLAINTEXT listener", *token(b""))
    case(
        "SaslHandshake unknown mechanism",
        "SaslHandshake",
        1,
        {"Mechanism": "NOSUCH"},
        listener="sasl",
    )
    case(
        "SaslHandshake mechanism not enabled (SCRAM-SHA-512)",
        "SaslHandshake",
        1,
        {"Mechanism": "SCRAM-SHA-512"},
        listener="sasl",
    )
    case("SaslAuthenticate before a handshake", *token(good), listener="sasl", timeout=3)
    raw_case("SaslHandshake v9", header(17, 9) + b"\0\0", "SaslHandshake", 9, listener="sasl")
    raw_case(
        "raw SASL token without handshake (GSSAPI style)",
        b"\x60\x82\x01\x00abcdef",
        listener="sasl",
    )

    def dialogue(what, *steps):
        """Steps (what, api, version, body) on one connection; each needs the one before."""
        c, before = RUN.connect("sasl"), ()
        for w, *request in steps:
            before = [
                case(f"{what}: {w}", *request, conn=c, listener="sasl", timeout=5, needs=before)
            ]
        c.close()

    start = ("handshake PLAIN", *hello)
    dialogue(
        "good login",
        start,
        ("authenticate", *token(good)),
        ("request after login", *metadata),
        ("handshake again", *hello),
        ("authenticate again", *token(good)),
    )
    dialogue("wrong password", start, ("authenticate", *token(b"\0" + user + b"\0nope")))
    dialogue("request between", start, ("Metadata instead of SaslAuthenticate", *metadata))
    dialogue("ApiVersions between", start, ("ApiVersions instead of SaslAuthenticate", *versions))
    dialogue("two handshakes", start, start)
    dialogue("malformed token", start, ("token abc", *token(b"abc")))
    dialogue("empty token", start, ("empty", *token(b"")))
    dialogue("other user with authzid", start, ("authzid", *token(b"other" + good)))
    dialogue("two ApiVersions first", ("one", *versions), ("two", *versions))
    dialogue(
        "SCRAM unknown user",
        ("handshake", "SaslHandshake", 1, {"Mechanism": "SCRAM-SHA-256"}),
        ("first message", *token(b"n,,n=nobody,r=abcdefghij")),
    )

    def raw_token(handshake, what, data):
        """After handshake v0 the token travels in a frame without any header."""
        c = RUN.connect("sasl")
        d = case(handshake, "SaslHandshake", 0, {"Mechanism": "PLAIN"}, conn=c, listener="sasl")
        raw_case(what, data, listener="sasl", timeout=5, conn=c if d.ok else Missing(d.label))
        c.close()

    raw_token(
        "handshake v0, then a raw token frame",
        "raw PLAIN token after handshake v0 (answer is a raw frame)",
        good,
    )
    raw_token(
        "handshake v0, then a wrong raw token",
        "wrong raw PLAIN token after handshake v0",
        b"\0" + user + b"\0nope",
    )

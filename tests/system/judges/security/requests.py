"""One valid request of each API, for the judge of authorization."""

from judges import batches

REC = batches.encode_batch([(b"k", b"v", [], 0)]).hex()


def cases(t, i):
    """(api, version, body, listener) for a topic t with id i, group g, transactional id x."""
    tp = [{"Name": t, "PartitionIndexes": [0]}]
    txn = {"TransactionalId": "x", "ProducerId": 1, "ProducerEpoch": 0}
    one = {"GroupId": "g"}
    yield (
        "Produce",
        12,
        {
            "Acks": -1,
            "TimeoutMs": 1000,
            "TransactionalId": None,
            "TopicData": [{"Name": t, "PartitionData": [{"Index": 0, "Records": REC}]}],
        },
    )
    yield (
        "Produce",
        13,
        {
            "Acks": -1,
            "TimeoutMs": 1000,
            "TransactionalId": "x",
            "TopicData": [
                {
                    "TopicId": i,
                    "PartitionData": [
                        {
                            "Index": 0,
                            "Records": batches.encode_batch(
                                [(b"k", b"v", [], 0)], pid=1, pepoch=0, seq=0, attributes=16
                            ).hex(),
                        }
                    ],
                }
            ],
        },
    )
    yield (
        "Fetch",
        12,
        {
            "ReplicaId": -1,
            "MaxBytes": 9999,
            "SessionEpoch": -1,
            "Topics": [{"Topic": t, "Partitions": [{"Partition": 0, "PartitionMaxBytes": 9999}]}],
        },
    )
    yield (
        "Fetch",
        17,
        {
            "MaxBytes": 9999,
            "SessionEpoch": -1,
            "Topics": [{"TopicId": i, "Partitions": [{"Partition": 0, "PartitionMaxBytes": 9999}]}],
        },
    )
    yield (
        "Fetch",
        17,
        {
            "ReplicaState": {"ReplicaId": 1, "ReplicaEpoch": 1},
            "MaxBytes": 9999,
            "SessionEpoch": -1,
            "Topics": [{"TopicId": i, "Partitions": [{"Partition": 0, "PartitionMaxBytes": 9999}]}],
        },
    )
    yield (
        "ListOffsets",
        8,
        {
            "ReplicaId": -1,
            "Topics": [{"Name": t, "Partitions": [{"PartitionIndex": 0, "Timestamp": -1}]}],
        },
    )
    yield (
        "Metadata",
        12,
        {
            "Topics": [{"TopicId": "AAAAAAAAAAAAAAAAAAAAAA", "Name": t}],
            "AllowAutoTopicCreation": False,
        },
    )
    yield (
        "Metadata",
        12,
        {"Topics": [{"TopicId": i, "Name": None}], "AllowAutoTopicCreation": False},
    )
    yield "Metadata", 12, {"Topics": None}
    yield (
        "Metadata",
        12,
        {
            "Topics": [{"TopicId": "AAAAAAAAAAAAAAAAAAAAAA", "Name": "new-" + t}],
            "AllowAutoTopicCreation": True,
        },
    )
    yield (
        "OffsetCommit",
        9,
        {
            **one,
            "GenerationIdOrMemberEpoch": -1,
            "Topics": [{"Name": t, "Partitions": [{"PartitionIndex": 0, "CommittedOffset": 1}]}],
        },
    )
    yield (
        "OffsetFetch",
        9,
        {"Groups": [{"GroupId": "g", "Topics": [{"Name": t, "PartitionIndexes": [0]}]}]},
    )
    yield "OffsetFetch", 9, {"Groups": [{"GroupId": "g", "Topics": None}]}
    for k, n in ((0, "g"), (1, "x"), (2, f"g:{i}:0")):
        yield "FindCoordinator", 6, {"KeyType": k, "CoordinatorKeys": [n]}
    yield (
        "JoinGroup",
        9,
        {
            **one,
            "SessionTimeoutMs": 10000,
            "ProtocolType": "consumer",
            "Protocols": [{"Name": "range", "Metadata": "0000"}],
        },
    )
    yield (
        "SyncGroup",
        5,
        {**one, "MemberId": "m", "ProtocolType": "consumer", "ProtocolName": "range"},
    )
    yield "Heartbeat", 4, {**one, "MemberId": "m"}
    yield "LeaveGroup", 5, {**one, "Members": [{"MemberId": "m"}]}
    yield "DescribeGroups", 6, {"Groups": ["g"]}
    yield "ListGroups", 5, {}
    yield "DeleteGroups", 2, {"GroupsNames": ["g"]}
    yield "OffsetDelete", 0, {**one, "Topics": [{"Name": t, "Partitions": [{"PartitionIndex": 0}]}]}
    yield (
        "ConsumerGroupHeartbeat",
        1,
        {
            **one,
            "MemberId": "m",
            "RebalanceTimeoutMs": 9000,
            "SubscribedTopicNames": [t],
            "TopicPartitions": [],
        },
    )
    yield (
        "ConsumerGroupHeartbeat",
        1,
        {
            "GroupId": "gr",
            "MemberId": "m",
            "RebalanceTimeoutMs": 9000,
            "SubscribedTopicNames": None,
            "SubscribedTopicRegex": t + ".*",
            "TopicPartitions": [],
        },
    )
    yield "ConsumerGroupDescribe", 1, {"GroupIds": ["g"]}
    yield "ShareGroupHeartbeat", 1, {"GroupId": "s", "MemberId": "m", "SubscribedTopicNames": [t]}
    yield "ShareGroupDescribe", 1, {"GroupIds": ["s"]}
    yield (
        "ShareFetch",
        1,
        {
            "GroupId": "s",
            "MemberId": "AAAAAAAAAAAAAAAAAAAAAQ",
            "ShareSessionEpoch": 0,
            "MaxBytes": 999,
            "Topics": [{"TopicId": i, "Partitions": [{"PartitionIndex": 0}]}],
        },
    )
    yield (
        "ShareAcknowledge",
        1,
        {
            "GroupId": "s",
            "MemberId": "AAAAAAAAAAAAAAAAAAAAAQ",
            "ShareSessionEpoch": 1,
            "Topics": [{"TopicId": i, "Partitions": [{"PartitionIndex": 0}]}],
        },
    )
    yield (
        "DescribeShareGroupOffsets",
        0,
        {"Groups": [{"GroupId": "s", "Topics": [{"TopicName": t, "Partitions": [0]}]}]},
    )
    yield (
        "AlterShareGroupOffsets",
        0,
        {
            "GroupId": "s",
            "Topics": [{"TopicName": t, "Partitions": [{"PartitionIndex": 0, "StartOffset": 0}]}],
        },
    )
    yield "DeleteShareGroupOffsets", 0, {"GroupId": "s", "Topics": [{"TopicName": t}]}
    for n in (
        "InitializeShareGroupState",
        "ReadShareGroupState",
        "WriteShareGroupState",
        "DeleteShareGroupState",
        "ReadShareGroupStateSummary",
    ):
        yield n, 0, {"GroupId": "s", "Topics": [{"TopicId": i, "Partitions": [{"Partition": 0}]}]}
    yield (
        "StreamsGroupHeartbeat",
        0,
        {
            "GroupId": "k",
            "MemberId": "m",
            "RebalanceTimeoutMs": 9000,
            "ProcessId": "p",
            "Topology": {
                "Epoch": 1,
                "Subtopologies": [{"SubtopologyId": "0", "SourceTopics": [t]}],
            },
            "ActiveTasks": [],
            "StandbyTasks": [],
            "WarmupTasks": [],
        },
    )
    yield "StreamsGroupDescribe", 0, {"GroupIds": ["k"]}
    yield "InitProducerId", 5, {"TransactionalId": None, "TransactionTimeoutMs": 1000}
    yield "InitProducerId", 5, {"TransactionalId": "x", "TransactionTimeoutMs": 1000}
    yield (
        "InitProducerId",
        6,
        {"TransactionalId": "x2", "TransactionTimeoutMs": 1000, "Enable2Pc": True},
    )
    yield (
        "AddPartitionsToTxn",
        3,
        {
            "V3AndBelowTransactionalId": "x",
            "V3AndBelowProducerId": 1,
            "V3AndBelowProducerEpoch": 0,
            "V3AndBelowTopics": [{"Name": t, "Partitions": [0]}],
        },
    )
    yield (
        "AddPartitionsToTxn",
        5,
        {"Transactions": [{**txn, "VerifyOnly": True, "Topics": [{"Name": t, "Partitions": [0]}]}]},
    )
    yield "AddOffsetsToTxn", 4, {**txn, "GroupId": "g"}
    yield (
        "TxnOffsetCommit",
        5,
        {
            **txn,
            "GroupId": "g",
            "GenerationId": -1,
            "Topics": [{"Name": t, "Partitions": [{"PartitionIndex": 0, "CommittedOffset": 1}]}],
        },
    )
    yield "EndTxn", 5, {**txn, "Committed": True}
    yield (
        "WriteTxnMarkers",
        1,
        {"Markers": [{"ProducerId": 1, "Topics": [{"Name": t, "PartitionIndexes": [0]}]}]},
    )
    yield "DescribeTransactions", 0, {"TransactionalIds": ["x"]}
    yield "ListTransactions", 1, {}
    yield "DescribeProducers", 0, {"Topics": tp}
    yield (
        "OffsetForLeaderEpoch",
        4,
        {
            "ReplicaId": -1,
            "Topics": [{"Topic": t, "Partitions": [{"Partition": 0, "CurrentLeaderEpoch": -1}]}],
        },
    )
    yield (
        "CreateTopics",
        7,
        {
            "Topics": [{"Name": "made-" + t, "NumPartitions": 1, "ReplicationFactor": 1}],
            "timeoutMs": 5000,
            "validateOnly": True,
        },
    )
    yield (
        "CreateTopics",
        7,
        {
            "Topics": [
                {
                    "Name": "mad2-" + t,
                    "NumPartitions": 1,
                    "ReplicationFactor": 1,
                    "Configs": [{"Name": "retention.ms", "Value": "1000"}],
                }
            ],
            "timeoutMs": 5000,
            "validateOnly": True,
        },
    )
    yield (
        "CreatePartitions",
        3,
        {"Topics": [{"Name": t, "Count": 2}], "TimeoutMs": 5000, "ValidateOnly": True},
    )
    yield (
        "DeleteRecords",
        2,
        {
            "Topics": [{"Name": t, "Partitions": [{"PartitionIndex": 0, "Offset": 0}]}],
            "TimeoutMs": 3000,
        },
    )
    yield (
        "DescribeTopicPartitions",
        0,
        {"Topics": [{"Name": t}], "ResponsePartitionLimit": 10, "Cursor": None},
    )
    for k, n in ((2, t), (4, "1"), (4, ""), (8, "1"), (16, "m"), (32, "g")):
        yield (
            "DescribeConfigs",
            4,
            {"Resources": [{"ResourceType": k, "ResourceName": n, "ConfigurationKeys": None}]},
        )
    for k, n, c in (
        (2, t, "retention.ms"),
        (4, "1", "log.cleaner.threads"),
        (8, "1", "kafka.none"),
        (16, "m", "interval.ms"),
        (32, "g", "consumer.session.timeout.ms"),
    ):
        yield (
            "IncrementalAlterConfigs",
            1,
            {
                "Resources": [
                    {
                        "ResourceType": k,
                        "ResourceName": n,
                        "Configs": [{"Name": c, "ConfigOperation": 1, "Value": None}],
                    }
                ],
                "ValidateOnly": True,
            },
        )
    yield (
        "AlterConfigs",
        2,
        {
            "Resources": [{"ResourceType": 2, "ResourceName": t, "Configs": []}],
            "ValidateOnly": True,
        },
    )
    yield "ListConfigResources", 1, {}
    yield "DescribeLogDirs", 4, {"Topics": None}
    yield (
        "AlterReplicaLogDirs",
        2,
        {"Dirs": [{"Path": "/nowhere", "Topics": [{"Name": t, "Partitions": [0]}]}]},
    )
    yield (
        "ElectLeaders",
        2,
        {"TopicPartitions": [{"Topic": t, "Partitions": [0]}], "TimeoutMs": 3000},
    )
    yield (
        "AlterPartitionReassignments",
        0,
        {
            "Topics": [{"Name": t, "Partitions": [{"PartitionIndex": 0, "Replicas": [1]}]}],
            "TimeoutMs": 3000,
        },
    )
    yield "ListPartitionReassignments", 0, {"Topics": None, "TimeoutMs": 3000}
    yield "DescribeClientQuotas", 1, {"Components": [], "Strict": False}
    yield (
        "AlterClientQuotas",
        1,
        {
            "Entries": [
                {
                    "Entity": [{"EntityType": "user", "EntityName": "q"}],
                    "Ops": [{"Key": "producer_byte_rate", "Value": 1e6}],
                }
            ],
            "ValidateOnly": True,
        },
    )
    yield "DescribeUserScramCredentials", 0, {"Users": None}
    yield (
        "AlterUserScramCredentials",
        0,
        {"Deletions": [{"Name": "nobody", "Mechanism": 1}], "Upsertions": []},
    )
    yield (
        "DescribeAcls",
        3,
        {
            "ResourceTypeFilter": 1,
            "ResourceNameFilter": None,
            "PatternTypeFilter": 1,
            "PrincipalFilter": "User:zz",
            "HostFilter": None,
            "Operation": 1,
            "PermissionType": 1,
        },
    )
    yield (
        "CreateAcls",
        3,
        {
            "Creations": [
                {
                    "ResourceType": 2,
                    "ResourceName": "zz",
                    "ResourcePatternType": 3,
                    "Principal": "User:zz",
                    "Host": "*",
                    "Operation": 3,
                    "PermissionType": 3,
                }
            ]
        },
    )
    yield (
        "DeleteAcls",
        3,
        {
            "Filters": [
                {
                    "ResourceTypeFilter": 2,
                    "ResourceNameFilter": "zz",
                    "PatternTypeFilter": 3,
                    "PrincipalFilter": "User:zz",
                    "HostFilter": None,
                    "Operation": 1,
                    "PermissionType": 1,
                }
            ]
        },
    )
    yield (
        "CreateDelegationToken",
        3,
        {
            "OwnerPrincipalType": None,
            "OwnerPrincipalName": None,
            "Renewers": [],
            "MaxLifetimeMs": 60000,
        },
    )
    yield (
        "CreateDelegationToken",
        3,
        {
            "OwnerPrincipalType": "User",
            "OwnerPrincipalName": "alice",
            "Renewers": [],
            "MaxLifetimeMs": 60000,
        },
    )
    yield "DescribeDelegationToken", 3, {"Owners": None}
    yield "RenewDelegationToken", 2, {"Hmac": "00", "RenewPeriodMs": 1}
    yield "ExpireDelegationToken", 2, {"Hmac": "00", "ExpiryTimePeriodMs": 1}
    yield "DescribeCluster", 2, {"IncludeClusterAuthorizedOperations": True}
    yield "DescribeCluster", 2, {"IncludeFencedBrokers": True}
    yield (
        "DescribeQuorum",
        2,
        {"Topics": [{"TopicName": "__cluster_metadata", "Partitions": [{"PartitionIndex": 0}]}]},
    )
    yield "UpdateFeatures", 2, {"timeoutMs": 3000, "FeatureUpdates": [], "ValidateOnly": True}
    yield "UnregisterBroker", 0, {"BrokerId": 77}
    yield "AddRaftVoter", 1, {"TimeoutMs": 1000, "VoterId": 77, "ClusterId": None}
    yield "RemoveRaftVoter", 0, {"VoterId": 77, "ClusterId": None}
    yield "GetTelemetrySubscriptions", 0, {}
    yield "PushTelemetry", 0, {}
    for n, v, b in (
        ("Vote", 2, {}),
        ("BeginQuorumEpoch", 1, {}),
        ("EndQuorumEpoch", 1, {}),
        (
            "FetchSnapshot",
            1,
            {
                "Topics": [
                    {
                        "Name": "__cluster_metadata",
                        "Partitions": [{"SnapshotId": {"EndOffset": 1, "Epoch": 1}}],
                    }
                ]
            },
        ),
        ("AlterPartition", 3, {}),
        ("BrokerRegistration", 4, {"BrokerId": 77}),
        ("BrokerHeartbeat", 1, {"BrokerId": 77}),
        ("AllocateProducerIds", 0, {"BrokerId": 77}),
        ("ControllerRegistration", 0, {"ControllerId": 77}),
        ("AssignReplicasToDirs", 0, {"BrokerId": 77}),
        ("Envelope", 0, {"RequestPrincipal": "00", "ClientHostAddress": "7f000001"}),
        ("UpdateRaftVoter", 0, {}),
        (
            "Fetch",
            17,
            {
                "Topics": [{"TopicId": "AAAAAAAAAAAAAAAAAAAAAQ", "Partitions": [{"Partition": 0}]}],
                "MaxBytes": 99,
            },
        ),
        (
            "CreateTopics",
            7,
            {
                "Topics": [{"Name": "ctl-" + t, "NumPartitions": 1, "ReplicationFactor": 1}],
                "timeoutMs": 3000,
                "validateOnly": True,
            },
        ),
        ("DescribeCluster", 2, {"EndpointType": 2}),
    ):
        yield n, v, b, "controller"
    yield (
        "DeleteTopics",
        6,
        {"Topics": [{"Name": None, "TopicId": "AAAAAAAAAAAAAAAAAAAAAQ"}], "TimeoutMs": 5000},
    )
    yield "DeleteTopics", 6, {"Topics": [{"Name": None, "TopicId": i}], "TimeoutMs": 5000}

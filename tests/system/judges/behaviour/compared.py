"""The parts of a response that are compared: those that Kafka always returns in the same way."""

from judges import codec

ENTRY_NAMES = (
    "Name",
    "Topic",
    "TopicName",
    "GroupId",
    "TransactionalId",
    "Key",
    "User",
    "ResourceName",
    "Group",
)
FACT_FIELDS = {
    "BaseOffset",
    "LogStartOffset",
    "HighWatermark",
    "LastStableOffset",
    "Offset",
    "EndOffset",
    "LowWatermark",
    "CommittedOffset",
    "CommittedLeaderEpoch",
    "LeaderEpoch",
    "Timestamp",
    "LogAppendTimeMs",
    "FirstOffset",
    "ThrottleTimeMs",
    "GenerationId",
    "GroupState",
    "ProtocolName",
    "TransactionState",
    "NumPartitions",
    "ReplicationFactor",
    "IsInternal",
    "PartitionIndex",
    "Partition",
    "StatusCode",
    "Partitions",
    "ActiveTasks",
    "StandbyTasks",
    "WarmupTasks",
    "PartitionsByUserEndpoint",
    "LastOffset",
    "DeliveryCount",
    "AcquisitionLockTimeoutMs",
    "StartOffset",
    "Lag",
}
OFFSET_FACTS = {
    "HighWatermark",
    "LastStableOffset",
    "Offset",
    "EndOffset",
    "FirstOffset",
    "Records bytes",
    "AbortedTransactions count",
}
ID_FIELDS = {
    "ProducerId",
    "SessionId",
    "MemberId",
    "TopicId",
    "Leader",
}  # only whether there is one
UNCOUNTED = {
    "ApiKeys",
    "SupportedFeatures",
    "FinalizedFeatures",
    "Configs",
    "Synonyms",
    "ConfigResources",
    "Brokers",
    "Nodes",
    "TransactionStates",
    "Listeners",
    "ReplicaElectionResults",
    "PartitionResult",
}


def strings(x, out):
    if isinstance(x, str):
        out.setdefault(x, len(out))
    elif isinstance(x, (dict, list)):
        for v in x.values() if isinstance(x, dict) else x:
            strings(v, out)
    return out


def in_request_order(x, order):
    """Entries of a list stand in the order in which the request names them, since clients look them
    up by name."""
    if isinstance(x, dict):
        return {k: in_request_order(v, order) for k, v in x.items()}
    if isinstance(x, list):
        x = [in_request_order(v, order) for v in x]
        if x and isinstance(x[0], dict):
            name = next((n for n in ENTRY_NAMES if n in x[0]), None)
            if name:
                x.sort(key=lambda e: order.get(e[name] or "", len(order)))
    return x


def trim_internal(body):
    """How many partitions an internal topic has is a setting: only the first is compared."""
    for t in body.get("Topics") or ():
        if isinstance(t, dict) and str(t.get("Name")).startswith("__") and t.get("Partitions"):
            t["Partitions"] = t["Partitions"][:1]


def errors(x, path=""):
    """Every ...ErrorCode field of a body, in field order: path -> code."""
    out = {}
    for k, v in x.items() if isinstance(x, dict) else enumerate(x) if isinstance(x, list) else ():
        p = f"{path}[{k}]" if isinstance(x, list) else f"{path}.{k}".lstrip(".")
        if isinstance(k, str) and k.endswith("ErrorCode"):
            out[p] = v
        else:
            out.update(errors(v, p))
    return out


def facts(x, path=""):
    """What else can be compared: offsets, epochs, states, the length of records, the number of
    entries."""
    out = {}
    for k, v in x.items() if isinstance(x, dict) else enumerate(x) if isinstance(x, list) else ():
        p = f"{path}[{k}]" if isinstance(x, list) else f"{path}.{k}".lstrip(".")
        if k in FACT_FIELDS and not isinstance(v, (dict, list)):
            out[p] = v
        elif k == "MemberEpoch":
            out[p] = v if isinstance(v, int) and v <= 0 else "positive"
        elif k in ID_FIELDS:
            out[p] = (
                "none" if v in (None, "", -1, codec.NIL) or (k, v) == ("SessionId", 0) else "given"
            )
        elif k == "Records" and (v is None or isinstance(v, str)):
            out[p + " bytes"] = None if v is None else len(v) // 2
        elif isinstance(v, list) and isinstance(k, str) and k not in UNCOUNTED:
            out[p + " count"] = len(v)
        if isinstance(v, (dict, list)) and k not in (
            "Members",
            "PartitionsByUserEndpoint",
        ):  # whose order is that of random ids
            out.update(facts(v, p))
    return out

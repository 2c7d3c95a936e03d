"""Areas metadata, topics, configs."""

from judges import codec
from judges.behaviour.builders import UNKNOWN_ID, offsets_topic
from judges.behaviour.judge import RUN, Missing, case
from judges.behaviour.steps import ask, exists, make, partitions_of, throwaway, unique, until


def metadata(what, topics, ver=13, auto=False, **how):
    return case(
        what,
        "Metadata",
        ver,
        {"Topics": topics, "AllowAutoTopicCreation": auto} if ver >= 4 else {"Topics": topics},
        **how,
    )


def area_metadata():
    full, empty, dotted = make("full"), make("empty"), make("dot.name")
    made = throwaway(unique("auto1"))
    metadata(
        "auto-create of __consumer_offsets",
        [{"Name": "__consumer_offsets"}],
        auto=True,
        state=exists("__consumer_offsets"),
    )
    metadata("topics empty list", [])
    metadata("v0 topics empty list (means all)", [], ver=0, own_topics=True)
    metadata("unknown, no auto-create", [{"Name": unique("nosuch")}])
    metadata("unknown id", [{"TopicId": UNKNOWN_ID, "Name": None}])
    metadata("id and another name", [{"TopicId": full.id, "Name": empty}])
    metadata("zero id and null name", [{"TopicId": codec.NIL, "Name": None}])
    metadata("v9 null name", [{"Name": "a b"}], ver=9)
    metadata("invalid name", [{"Name": "a b"}], auto=True)
    metadata("empty name", [{"Name": ""}], auto=True)
    metadata("same topic twice", [{"Name": full}, {"Name": full}])
    d = metadata("unknown with auto-create", [{"Name": made}], auto=True)
    if d.ok:
        until(lambda: partitions_of(made), 8)
    metadata("the same a moment later", [{"Name": made}], needs=[d])
    metadata(
        "auto-create of a name colliding with dot.name",
        [{"Name": dotted if isinstance(dotted, Missing) else dotted.replace(".", "_")}],
        auto=True,
    )


def area_topics():
    full, gone, wide, dotted, nosuch, node, other = (
        make("full"),
        make("gone"),
        make("wide", 3),
        make("dot.name"),
        unique("nosuch"),
        RUN.node,
        RUN.node + 8,
    )
    internal = offsets_topic()

    def ct(
        what,
        name="new",
        parts=1,
        rf=1,
        asg=(),
        cfg=(),
        ver=7,
        validate=False,
        twice=False,
        timeout=5000,
        needs=(),
    ):
        t = {
            "Name": name,
            "NumPartitions": parts,
            "ReplicationFactor": rf,
            "Assignments": [{"PartitionIndex": i, "BrokerIds": b} for i, b in asg],
            "Configs": [{"Name": k, "Value": v} for k, v in cfg],
        }
        return case(
            what,
            "CreateTopics",
            ver,
            {"Topics": [t] * (2 if twice else 1), "timeoutMs": timeout, "validateOnly": validate},
            needs=needs,
        )

    def fresh(name):
        return throwaway(unique(name))

    ct("partitions 0", parts=0)
    ct("partitions -2", parts=-2)
    ct("replication factor 0", rf=0)
    ct("replication factor -2", rf=-2)
    ct("replication factor 2 with one broker", rf=2)
    ct("both counts and assignments", asg=[(0, [node])])
    ct("assignment, counts -1", fresh("asg1"), -1, -1, [(0, [node])])
    ct("assignment to unknown broker 9", fresh("asg2"), -1, -1, [(0, [other])])
    ct("assignment with a duplicate broker", fresh("asg3"), -1, -1, [(0, [node, node])])
    ct(
        "assignment with a hole (partitions 0 and 2)",
        fresh("asg4"),
        -1,
        -1,
        [(0, [node]), (2, [node])],
    )
    ct("assignment with no replica", fresh("asg5"), -1, -1, [(0, [])])
    ct("assignment of partition 0 twice", fresh("asg6"), -1, -1, [(0, [node]), (0, [node])])
    ct("unknown config key", cfg=[("nosuch.key", "1")])
    ct("config value not a number", cfg=[("retention.ms", "abc")])
    ct("config value out of range", cfg=[("segment.bytes", "10")])
    ct("config null value", cfg=[("retention.ms", None)])
    ct(
        "config twice in one topic",
        fresh("cfgtwice"),
        cfg=[("retention.ms", "1"), ("retention.ms", "2")],
    )
    ct("same topic twice in the request", fresh("twice"), twice=True)
    validated = unique("vonly")
    ct("validate only", validated, validate=True)
    metadata("is it there?", [{"Name": validated}])
    ct("validate only, invalid", validated, 0, validate=True)
    ct("exists", full)
    ct(
        "name collides by . and _",
        dotted if isinstance(dotted, Missing) else dotted.replace(".", "_"),
    )
    ct("empty name", "")
    ct("name .", ".")
    ct("name with a slash", "a/b")
    ct("249 characters", "n" * 249, validate=True)
    ct("250 characters", "n" * 250)
    ct("defaults (-1, -1)", fresh("defaults"), -1, -1)
    ct("partitions 1000000", unique("huge"), 1000000, validate=True)
    ct("timeout 0", fresh("tzero"), timeout=0)
    ct("v2 with -1 (defaults only from v4)", fresh("v2def"), -1, -1, ver=2)
    ct("__internal name by a client", "__consumer_offsets", validate=True, needs=[internal])
    ct("__cluster_metadata", "__cluster_metadata")
    case("no topics", "CreateTopics", 7, {"Topics": [], "timeoutMs": 1000, "validateOnly": False})

    def dt(what, topics, ver=6, needs=()):
        return case(
            what,
            "DeleteTopics",
            ver,
            {"Topics": topics, "TimeoutMs": 5000}
            if ver >= 6
            else {"TopicNames": topics, "TimeoutMs": 5000},
            needs=needs,
        )

    dt("unknown name", [{"Name": nosuch}])
    dt("unknown id", [{"Name": None, "TopicId": UNKNOWN_ID}])
    dt("name and id both", [{"Name": gone, "TopicId": gone.id}])
    dt("neither", [{"Name": None, "TopicId": codec.NIL}])
    dt("same name twice", [{"Name": gone}, {"Name": gone}])
    dt("same topic by name and by id", [{"Name": gone}, {"Name": None, "TopicId": gone.id}])
    d = dt("delete", [{"Name": gone}])
    dt("delete again", [{"Name": gone}], needs=[d])
    dt("v5 unknown", [nosuch], 5)
    dt("v1 unknown", [nosuch], 1)
    dt("empty name", [{"Name": ""}])
    dt("__cluster_metadata", [{"Name": "__cluster_metadata"}])

    def cp(what, name, count, asg=None, validate=False, twice=False):
        t = {
            "Name": name,
            "Count": count,
            "Assignments": None if asg is None else [{"BrokerIds": a} for a in asg],
        }
        return case(
            "CreatePartitions: " + what,
            "CreatePartitions",
            3,
            {"Topics": [t] * (2 if twice else 1), "TimeoutMs": 5000, "ValidateOnly": validate},
        )

    cp("lower count", wide, 2)
    cp("same count", wide, 3)
    cp("count 0", wide, 0)
    cp("count -1", wide, -1)
    cp("unknown topic", nosuch, 4)
    cp("assignment of the wrong length", wide, 5, [[node]])
    cp("assignment to unknown broker", wide, 4, [[other]])
    cp("assignment with two replicas, factor is 1", wide, 4, [[node, node + 1]])
    cp("validate only", wide, 4, validate=True)
    cp("topic twice", wide, 4, twice=True)
    d = cp("grow to 4", wide, 4)
    if d.ok:
        until(lambda: partitions_of(wide) == 4)

    def dtp(what, topics, limit, cursor=None, needs=()):
        at = cursor and {"TopicName": cursor[0], "PartitionIndex": cursor[1]}
        return case(
            "DescribeTopicPartitions " + what,
            "DescribeTopicPartitions",
            0,
            {
                "Topics": [{"Name": t} for t in topics],
                "ResponsePartitionLimit": limit,
                "Cursor": at,
            },
            needs=needs,
        )

    dtp("unknown and known, limit 1", [nosuch, wide], 1, needs=[d])
    dtp("limit 0", [wide], 0, needs=[d])
    dtp("cursor at partition 9", [wide], 10, (wide, 9), needs=[d])
    dtp("cursor at partition -1", [wide], 10, (wide, -1), needs=[d])


TOPIC, BROKER, LOGGER, METRICS, GROUP = 2, 4, 8, 16, 32  # resource types
SET, DELETE, APPEND, SUBTRACT = 0, 1, 2, 3  # operations


def area_configs():
    full, nosuch, me = make("full"), unique("nosuch"), str(RUN.node)

    def dc(what, typ, name, keys=None):
        return case(
            what,
            "DescribeConfigs",
            4,
            {
                "Resources": [
                    {"ResourceType": typ, "ResourceName": name, "ConfigurationKeys": keys}
                ],
                "IncludeSynonyms": False,
            },
        )

    dc("unknown topic", TOPIC, nosuch)
    dc("invalid topic name", TOPIC, "a b")
    dc("unknown broker 77", BROKER, "77", ["log.dirs"])
    dc("broker name not a number", BROKER, "abc", ["log.dirs"])
    dc("broker default (empty name)", BROKER, "")
    dc("resource type 99", 99, "x")
    dc("resource type 0", 0, "x")
    dc("topic, unknown key", TOPIC, full, ["nosuch.key"])
    dc("topic, empty key list", TOPIC, full, [])
    dc("group that does not exist", GROUP, unique("nogroup"))
    dc("group with empty name", GROUP, "")
    dc("client metrics that does not exist", METRICS, unique("nocm"))
    dc("client metrics empty name", METRICS, "")
    dc("broker logger of broker 9", LOGGER, "9", ["root"])
    dc("user resource type 1?", 1, "x")
    case(
        "same resource twice",
        "DescribeConfigs",
        4,
        {
            "Resources": [
                {"ResourceType": TOPIC, "ResourceName": full, "ConfigurationKeys": ["retention.ms"]}
            ]
            * 2,
            "IncludeSynonyms": True,
        },
    )

    def ia(what, typ, name, cfgs, validate=False, twice=False):
        r = {
            "ResourceType": typ,
            "ResourceName": name,
            "Configs": [{"Name": k, "ConfigOperation": o, "Value": v} for k, o, v in cfgs],
        }
        return case(
            what,
            "IncrementalAlterConfigs",
            1,
            {"Resources": [r] * (2 if twice else 1), "ValidateOnly": validate},
        )

    ia("invalid value", TOPIC, full, [("retention.ms", SET, "abc")])
    ia("operation 9", TOPIC, full, [("retention.ms", 9, "1")])
    ia("append to a key that is not a list", TOPIC, full, [("retention.ms", APPEND, "1")])
    ia("append to a list", TOPIC, full, [("cleanup.policy", APPEND, "compact")], validate=True)
    ia(
        "subtract from a list the absent value",
        TOPIC,
        full,
        [("cleanup.policy", SUBTRACT, "compact")],
    )
    ia(
        "subtract the only value",
        TOPIC,
        full,
        [("cleanup.policy", SUBTRACT, "delete")],
        validate=True,
    )
    ia("unknown key", TOPIC, full, [("nosuch.key", SET, "1")])
    ia("null value with SET", TOPIC, full, [("retention.ms", SET, None)])
    ia("delete a key that is not set", TOPIC, full, [("retention.ms", DELETE, None)])
    ia("same key twice", TOPIC, full, [("retention.ms", SET, "1"), ("retention.ms", DELETE, None)])
    ia("same resource twice", TOPIC, full, [("retention.ms", SET, "5000")], twice=True)
    ia("no configs", TOPIC, full, [])
    ia("unknown topic", TOPIC, nosuch, [("retention.ms", SET, "1")])
    ia("read-only broker config", BROKER, me, [("node.id", SET, "2")])
    ia("read-only broker config, cluster-wide", BROKER, "", [("log.dirs", SET, "x")])
    ia("unknown broker config key", BROKER, "", [("nosuch.key", SET, "1")])
    ia("unknown broker 77", BROKER, "77", [("log.cleaner.threads", SET, "2")])
    ia("broker id not a number", BROKER, "abc", [("log.cleaner.threads", SET, "2")])
    ia("invalid dynamic broker value", BROKER, me, [("log.cleaner.threads", SET, "x")])
    ia("num.io.threads more than doubled", BROKER, "", [("num.io.threads", SET, "100")])
    ia("resource type 99", 99, "x", [("a", SET, "b")])
    ia("group config invalid value", GROUP, "g1", [("consumer.session.timeout.ms", SET, "1")])
    ia("group config unknown key", GROUP, "g1", [("nosuch.key", SET, "1")])
    ia("group config, empty group name", GROUP, "", [("consumer.session.timeout.ms", SET, "50000")])
    ia("client metrics invalid interval", METRICS, "m1", [("interval.ms", SET, "1")])
    ia("client metrics unknown key", METRICS, "m1", [("nosuch", SET, "1")])
    ia("client metrics bad match", METRICS, "m1", [("match", SET, "x=[")])
    ia("broker logger", LOGGER, me, [("kafka.server", SET, "NOLEVEL")])
    ia("topic segment.bytes below the minimum", TOPIC, full, [("segment.bytes", SET, "1000")])
    ia("min.insync.replicas 0", TOPIC, full, [("min.insync.replicas", SET, "0")])

    def ac(what, name, value, validate=True):
        return case(
            "AlterConfigs " + what,
            "AlterConfigs",
            2,
            {
                "Resources": [
                    {
                        "ResourceType": TOPIC,
                        "ResourceName": name,
                        "Configs": [{"Name": "retention.ms", "Value": value}],
                    }
                ],
                "ValidateOnly": validate,
            },
        )

    ac("on a topic (full replace, validate only)", full, "1")
    ac("unknown topic", nosuch, "1", validate=False)
    ac("null value", full, None)
    case("ListConfigResources type 99", "ListConfigResources", 1, {"ResourceTypes": [99]})
    case("ListConfigResources no types", "ListConfigResources", 1, {"ResourceTypes": []})
    case("ListConfigResources v0", "ListConfigResources", 0, {})
    case("ListConfigResources groups", "ListConfigResources", 1, {"ResourceTypes": [GROUP]})
    ask(
        "take nosuch.key away again",
        "IncrementalAlterConfigs",
        (0, 1),
        {
            "Resources": [
                {
                    "ResourceType": BROKER,
                    "ResourceName": "",
                    "Configs": [{"Name": "nosuch.key", "ConfigOperation": DELETE, "Value": None}],
                }
            ],
            "ValidateOnly": False,
        },
        ok=None,
        retry=set(),
    )

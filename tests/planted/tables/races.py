"""Each mutant takes away the fence against one late request, and leaves the race that Apache Kafka has."""

MUTANTS = {
    "a late DeleteShareGroupState erases a later state": (
        "core/broker/handlers/share/share_work.cpp",
        "{group, topic, index}, work.state_epoch});",
        "{group, topic, index}});"),
    "a heartbeat counts although its member has left its connection": (
        "core/coordinator/group/machine/coordinator.cpp",
        "if (is_older && step.context.now - known.refused_at < repetition_delay_min)",
        "if (false)"),
    "an offset with a retention time has no topic id": (
        "core/coordinator/group/machine/offsets.cpp",
        ".topic_id = topic->id};",
        ".topic_id = retention < 0 ? topic->id : Uuid()};"),
    "each new leader admits a further flood of producers": (
        "core/replication/partition/producer_admission.cpp",
        "now) < log::retry_time_max.milliseconds();",
        "now) < 0;"),
}

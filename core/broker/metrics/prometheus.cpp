#include "core/broker/metrics/prometheus.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

namespace glasslog::broker {
namespace {

// What has been written so far.
struct Exposition {
    std::string text;
    std::vector<MetricDeclaration> metrics;
};

// Writes metrics whose names have one prefix. It escapes no labels: names of topics, APIs and
// states do not need it.
class MetricWriter {
public:
    MetricWriter(Exposition& to, std::string_view prefix) : to_(to), prefix_(prefix) {}

    // Begins a metric. It is a counter if its name ends in "_total", a histogram if it ends in
    // "_duration_seconds", and otherwise a gauge.
    MetricWriter& metric(std::string_view name, const char* help, const char* labels = "") {
        name_ = fmt::format("{}{}", prefix_, name);
        const char* type = name.ends_with("_total") ? "counter" : "gauge";
        if (name.ends_with("_duration_seconds")) type = "histogram";
        to_.text += fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n", name_, help, type);
        to_.metrics.push_back({name_, type, labels, help});
        return *this;
    }

    // labels: all that stands between the name and the number.
    template <typename Number>
    void value(const Number& number, std::string_view labels = "") {
        fmt::format_to(std::back_inserter(to_.text), "{}{} {}\n", name_, labels, number);
    }

private:
    Exposition& to_;
    std::string prefix_;
    std::string name_;
};

std::string one_label(std::string_view key, std::string_view value) {
    return fmt::format("{{{}=\"{}\"}}", key, value);
}

// "0.0025", "10"
std::string decimal_seconds(std::int64_t microseconds) {
    std::string text = fmt::format("{}.{:06}", microseconds / 1'000'000, microseconds % 1'000'000);
    text.erase(text.find_last_not_of('0') + 1);
    if (text.ends_with('.')) text.pop_back();
    return text;
}

// `label` is empty, or one key with its value, without braces.
void write_histogram(MetricWriter& out, const TimeHistogram& times, const std::string& label) {
    const auto bucket = [&](std::string_view bound) {
        return fmt::format("_bucket{{{}{}le=\"{}\"}}", label, label.empty() ? "" : ",", bound);
    };
    std::uint64_t within = 0;
    for (std::size_t i = 0; i < times.buckets.size(); ++i) {
        within += times.buckets[i];
        out.value(within, bucket(decimal_seconds(TimeHistogram::bounds_microseconds[i])));
    }
    out.value(times.count, bucket("+Inf"));
    const std::string labels = label.empty() ? "" : fmt::format("{{{}}}", label);
    out.value(decimal_seconds(times.sum_microseconds), fmt::format("_sum{}", labels));
    out.value(times.count, fmt::format("_count{}", labels));
}

void write_tallies(const NodeSample& sample, Exposition& to) {
    using enum runtime::Counter;
    MetricWriter tiers(to, "kafka_server_brokertopicmetrics_");
    MetricWriter own(to, "glasslog_");
    MetricWriter share(to, "kafka_server_sharegroupmetrics_");
    const auto total = [&](runtime::Counter counter) { return sample.tally(counter).total; };
    tiers.metric("remotecopybytes_total", "Bytes copied to the store")
        .value(total(remote_copy_bytes));
    tiers.metric("remotefetchbytes_total", "Bytes read from the store")
        .value(total(remote_fetch_bytes));
    tiers.metric("remotecopyerrors_total", "Failed copies, deletions and probes")
        .value(total(remote_task_errors));
    tiers.metric("remotefetcherrors_total", "Failed reads from the store")
        .value(total(remote_fetch_errors));
    own.metric("unlisted_segments_total", "Times that a stored segment had no metadata")
        .value(total(unlisted_segments));
    own.metric("compacted_bytes_total", "Bytes of the segments that compaction has replaced")
        .value(total(compacted_bytes));
    own.metric("transactions_total", "Ended transactions", "outcome");
    own.value(total(committed_transactions), one_label("outcome", "committed"));
    own.value(total(aborted_transactions) - total(expired_transactions),
              one_label("outcome", "aborted"));
    own.value(total(expired_transactions), one_label("outcome", "timed-out"));
    own.metric("share_deliveries_total", "Records delivered to share groups")
        .value(total(acquired_records));
    share.metric("recordacknowledgements_total",
                 "Ended deliveries; Release includes timeouts, and Reject the delivery limit",
                 "ackType");
    share.value(total(accepted_records), one_label("ackType", "Accept"));
    share.value(total(released_records), one_label("ackType", "Release"));
    share.value(total(archived_records), one_label("ackType", "Reject"));
}

void write_topic_metrics(const NodeSample& sample, Exposition& to) {
    MetricWriter out(to, "kafka_server_brokertopicmetrics_");
    const auto write =
        [&](const char* name, std::int64_t TopicTraffic::* member, const char* help) {
            out.metric(name, help, "topic").value(sample.activity.all_topics.*member);
            for (const auto& [id, traffic] : sample.activity.topics) {
                const metadata::Topic* const topic = sample.image->find_topic(id);
                if (topic != nullptr) out.value(traffic.*member, one_label("topic", topic->name));
            }
        };
    write("messagesin_total", &TopicTraffic::produced_records, "Records accepted from producers");
    write("bytesin_total", &TopicTraffic::produced_bytes, "Bytes accepted from producers");
    write("bytesout_total", &TopicTraffic::fetched_bytes, "Bytes sent to consumers");
    write("totalproducerequests_total", &TopicTraffic::produce_count, "Batches to append");
    write("failedproducerequests_total",
          &TopicTraffic::failed_produce_count,
          "Batches that failed");
    out.metric("replicationbytesout_total", "Bytes sent to followers")
        .value(sample.activity.replicated_bytes);
}

void write_replica_metrics(const NodeSample& sample, Exposition& to) {
    MetricWriter out(to, "kafka_server_replicamanager_");
    const auto count = [&](bool (*is_counted)(const ReplicaSample&)) {
        return std::ranges::count_if(sample.replicas, is_counted);
    };
    out.metric("partitioncount", "Open replicas on this broker").value(sample.replicas.size());
    out.metric("leadercount", "Partitions that this broker leads").value(count([](auto& one) {
        return one.is_leader;
    }));
    out.metric("offlinereplicacount", "Replicas whose log has failed")
        .value(count([](auto& one) { return one.is_offline; }) +
               static_cast<std::int64_t>(sample.unopened_replica_count));
    out.metric("underreplicatedpartitions",
               "Led partitions with a replica outside the ISR, except new ones")
        .value(
            count([](auto& one) { return one.isr_count < one.replica_count - one.adding_count; }));
    out.metric("underminisrpartitioncount", "Led partitions below min.insync.replicas")
        .value(count([](auto& one) { return one.isr_count < one.isr_count_min; }));
    out.metric("atminisrpartitioncount", "Led partitions at min.insync.replicas")
        .value(
            count([](auto& one) { return one.is_leader && one.isr_count == one.isr_count_min; }));
    out.metric("isrshrinks_total", "Times that the ISR of a led partition shrank")
        .value(sample.activity.isr_shrink_count);
    out.metric("isrexpands_total", "Times that the ISR of a led partition grew")
        .value(sample.activity.isr_expand_count);
    MetricWriter elections(to, "");
    elections.metric("glasslog_elections_won_total", "Times that this broker took over a partition")
        .value(sample.activity.election_count);
    elections
        .metric("kafka_controller_controllerstats_uncleanleaderelections_total",
                "Those of them that were unclean; only in KRaft mode")
        .value(sample.activity.unclean_election_count);
}

void write_partition_metrics(const NodeSample& sample, Exposition& to) {
    MetricWriter out(to, "kafka_");
    const auto write =
        [&](const char* name, std::int64_t ReplicaSample::* member, const char* help) {
            out.metric(name, help, "topic, partition");
            for (const ReplicaSample& one : sample.replicas) {
                out.value(one.*member,
                          fmt::format("{{topic=\"{}\",partition=\"{}\"}}", one.topic, one.index));
            }
        };
    write("log_log_size", &ReplicaSample::size_bytes, "Bytes of the log");
    write("log_log_logstartoffset", &ReplicaSample::log_start, "First offset of the log");
    write("log_log_logendoffset", &ReplicaSample::log_end, "Offset of the next record");
    write("cluster_partition_replicascount",
          &ReplicaSample::replica_count,
          "Replicas; 0 on a follower");
    write("cluster_partition_insyncreplicascount",
          &ReplicaSample::isr_count,
          "Size of the ISR; 0 on a follower");
    write("topic_partition_current_offset",
          &ReplicaSample::high_watermark,
          "High watermark; 0 on a follower");
    write("cluster_partition_laststableoffsetlag",
          &ReplicaSample::unstable_count,
          "Records that open transactions hold back; 0 on a follower");
}

void write_chore_metrics(const NodeSample& sample, Exposition& to) {
    std::int64_t uncopied_bytes = 0;
    for (const ReplicaSample& replica : sample.replicas)
        uncopied_bytes += replica.uncopied_bytes;
    MetricWriter out(to, "kafka_");
    out.metric("server_brokertopicmetrics_remotecopylagbytes",
               "Bytes of sealed segments that wait for their upload")
        .value(uncopied_bytes);
    out.metric("log_logcleanermanager_uncleanable_partitions_count",
               "Replicas whose compaction has failed")
        .value(std::ranges::count_if(sample.replicas, &ReplicaSample::is_uncleanable));
}

// A group id can have any bytes, and Prometheus drops the whole response for one invalid label.
std::string group_label(std::string_view id) {
    std::string label;
    for (const char one : id) {
        const bool is_plain = one >= ' ' && one <= '~' && one != '"' && one != '\\' && one != '%';
        label +=
            is_plain ? std::string(1, one) : fmt::format("%{:02X}", static_cast<std::uint8_t>(one));
    }
    return label;
}

void write_progress_metrics(const NodeSample& sample, Exposition& to) {
    MetricWriter out(to, "");
    const auto write = [&](const char* name, const OffsetsSample& offsets, const char* help) {
        out.metric(name, help, "consumergroup, topic, partition");
        for (const CommittedSample& one : offsets.listed) {
            out.value(one.offset,
                      fmt::format("{{consumergroup=\"{}\",topic=\"{}\",partition=\"{}\"}}",
                                  group_label(one.group),
                                  one.topic,
                                  one.index));
        }
    };
    write("kafka_consumergroup_current_offset",
          sample.offsets,
          "Committed offset; unusual bytes of the group id are percent-encoded");
    write("glasslog_share_group_start_offset",
          sample.share_offsets,
          "First record that a share group has not finished");
    out.metric("glasslog_omitted_group_offsets", "Committed offsets that are too many to list")
        .value(sample.offsets.omitted_count + sample.share_offsets.omitted_count);
    out.metric("glasslog_open_transactions", "Open transactions that this broker coordinates")
        .value(sample.open_transaction_count);
    out.metric("glasslog_oldest_transaction_ms", "Age of the oldest of them")
        .value(sample.oldest_transaction_ms);
}

void write_fetch_metrics(const NodeSample& sample, Exposition& to) {
    MetricWriter out(to, "kafka_server_");
    std::int64_t lag = 0;
    for (const ReplicaSample& replica : sample.replicas)
        lag = std::max(lag, replica.follower_lag);
    out.metric("replicafetchermanager_maxlag",
               "Largest lag of a follower here, in records",
               "clientId")
        .value(lag, one_label("clientId", "Replica"));
    out.metric("delayedoperationpurgatory_purgatorysize",
               "Parts of requests that wait",
               "delayedOperation");
    out.value(sample.waiting_produce_count, one_label("delayedOperation", "Produce"));
    out.value(sample.waiting_fetch_count, one_label("delayedOperation", "Fetch"));

    MetricWriter cache(to, "kafka_server_fetchsessioncache_");
    cache.metric("numincrementalfetchsessions", "Fetch sessions of consumers")
        .value(sample.session_count);
    cache.metric("numincrementalfetchpartitionscached", "Partitions in these sessions")
        .value(sample.session_partition_count);
    cache.metric("incrementalfetchsessionevictions_total", "Sessions evicted for others")
        .value(sample.session_eviction_count);
}

// An empty state counts all groups.
std::int64_t groups_in(const GroupCounts& counts, std::string_view state = "") {
    std::int64_t sum = 0;
    for (const auto& [name, count] : counts) {
        if (state.empty() || name == state) sum += count;
    }
    return sum;
}

void write_group_metrics(const NodeSample& sample, Exposition& to) {
    const GroupCounts& classic = sample.classic_groups;
    MetricWriter old(to, "kafka_coordinator_group_groupmetadatamanager_");
    old.metric("numgroups", "Classic groups").value(groups_in(classic));
    old.metric("numgroupsempty", "Classic groups without members")
        .value(groups_in(classic, "Empty"));
    old.metric("numgroupspreparingrebalance", "Classic groups that wait for members to join")
        .value(groups_in(classic, "PreparingRebalance"));
    old.metric("numgroupscompletingrebalance", "Classic groups that wait for their assignment")
        .value(groups_in(classic, "CompletingRebalance"));
    old.metric("numgroupsstable", "Stable classic groups").value(groups_in(classic, "Stable"));

    const GroupCounts& consumer = sample.consumer_groups;
    MetricWriter out(to, "kafka_server_group_coordinator_metrics_");
    out.metric("group_count", "Groups that this broker coordinates", "protocol");
    out.value(groups_in(classic), one_label("protocol", "classic"));
    out.value(groups_in(consumer), one_label("protocol", "consumer"));
    out.value(groups_in(sample.share_groups), one_label("protocol", "share"));
    out.value(groups_in(sample.streams_groups), one_label("protocol", "streams"));
    out.metric("consumer_group_count", "Groups of the consumer protocol", "state");
    for (const char* state : {"Empty", "Assigning", "Reconciling", "Stable"})
        out.value(groups_in(consumer, state), one_label("state", state));
}

void write_controller_metrics(const NodeSample& sample, Exposition& to) {
    const metadata::Image& image = *sample.image;
    std::size_t fenced = 0;
    image.brokers.for_each([&](NodeId, const metadata::BrokerPtr& one) {
        if (one->is_fenced) ++fenced;
    });
    std::size_t partitions = 0;
    std::size_t offline = 0;
    std::size_t imbalanced = 0;
    image.topics.for_each([&](const std::string&, const metadata::TopicPtr& topic) {
        partitions += topic->partitions.size();
        for (const metadata::PartitionState& one : topic->partitions) {
            if (one.leader == no_node) ++offline;
            if (!one.replicas.empty() && one.leader != one.replicas.front()) ++imbalanced;
        }
    });
    MetricWriter out(to, "kafka_controller_kafkacontroller_");
    out.metric("activecontrollercount", "1 on the active controller")
        .value(sample.quorum.is_active_controller ? 1 : 0);
    out.metric("activebrokercount", "Unfenced brokers").value(image.brokers.size() - fenced);
    out.metric("fencedbrokercount", "Fenced brokers").value(fenced);
    out.metric("globaltopiccount", "Topics of the cluster").value(image.topics.size());
    out.metric("globalpartitioncount", "Partitions of the cluster").value(partitions);
    out.metric("offlinepartitionscount", "Partitions without a leader").value(offline);
    out.metric("preferredreplicaimbalancecount", "Partitions not led by their preferred replica")
        .value(imbalanced);
}

void write_quorum_metrics(const QuorumSample& quorum, Exposition& to) {
    MetricWriter out(to, "kafka_server_raftmetrics_");
    out.metric("current_state", "Role in the metadata quorum", "current_state")
        .value(1, one_label("current_state", quorum.role));
    out.metric("current_leader", "Leader of the quorum; -1 if unknown").value(quorum.leader);
    out.metric("current_epoch", "Epoch of the quorum").value(quorum.epoch);
    out.metric("high_watermark", "High watermark of the metadata log").value(quorum.high_watermark);
    out.metric("log_end_offset", "End of the metadata log").value(quorum.log_end);
}

void write_request_metrics(const NodeSample& sample, Exposition& to) {
    MetricWriter out(to, "");
    out.metric("kafka_network_requestmetrics_requests_total", "Completed requests", "request");
    for (const auto& [key, times] : sample.requests)
        out.value(times.count, one_label("request", protocol::api_name(key)));

    out.metric("glasslog_request_duration_seconds",
               "Time from a request to its response",
               "request");
    for (const auto& [key, times] : sample.requests)
        write_histogram(out, times, fmt::format("request=\"{}\"", protocol::api_name(key)));
    out.metric("kafka_network_requestmetrics_errors_total",
               "Responses by their first error code",
               "request, error");
    for (const auto& [key, tally] : sample.errors) {
        out.value(tally.total,
                  fmt::format("{{request=\"{}\",error=\"{}\"}}",
                              protocol::api_name(key.first),
                              protocol::name(key.second)));
    }
}

void write_socket_metrics(const NodeSample& sample, Exposition& to) {
    MetricWriter out(to, "kafka_server_socket_server_metrics_");
    out.metric("connection_count", "Open connections").value(sample.connection_count);
    out.metric("connection_creation_total", "Accepted connections").value(sample.accepted_count);
    out.metric("incoming_byte_total", "Bytes received on listeners").value(sample.received_bytes);
    out.metric("outgoing_byte_total", "Bytes sent on listeners").value(sample.sent_bytes);
    out.metric("successful_authentication_total", "Logins with SASL or a certificate")
        .value(sample.activity.login_count);
    out.metric("failed_authentication_total", "Rejected logins, without failed TLS handshakes")
        .value(sample.activity.failed_login_count);
}

void write_process_metrics(const NodeSample& sample, Exposition& to) {
    MetricWriter out(to, "process_");
    out.metric("cpu_seconds_total", "CPU time of all threads")
        .value(decimal_seconds(sample.cpu_time.nanoseconds() / 1'000));
    out.metric("resident_memory_bytes", "Resident memory").value(sample.resident_bytes);
    out.metric("open_fds", "Open file descriptors").value(sample.descriptors.used);
    out.metric("max_fds", "Limit of file descriptors").value(sample.descriptors.max);
}

void write_own_metrics(const NodeSample& sample, Exposition& to) {
    MetricWriter out(to, "glasslog_");
    out.metric("certificate_expiry_timestamp_seconds", "When the certificate expires", "listener");
    for (const auto& [listener, seconds] : sample.certificate_expiries)
        out.value(seconds, one_label("listener", listener));
    out.metric("ready", "1 if /health reports ready").value(sample.is_ready ? 1 : 0);
    out.metric("request_memory_bytes", "Unanswered requests and unsent responses")
        .value(sample.request_memory_bytes);
    out.metric("rejected_connections_total", "Connections over max.connections or a quota")
        .value(sample.rejected_count);
    out.metric("quota_violations_total", "Times that a client exceeded its quota", "quota");
    for (const auto& [quota, tally] : sample.quota_violations)
        out.value(tally.total, one_label("quota", quota));
}

void write_limit_metrics(const NodeSample& sample, Exposition& to) {
    MetricWriter out(to, "glasslog_limit_");
    const auto write = [&](const char* name, const char* help, auto number_of) {
        out.metric(name, help, "limit");
        for (std::size_t i = 0; i < sample.limits.size(); ++i) {
            const LimitSample& one = sample.limits.at(i);
            if (one.use.max == 0) continue;  // This node has nothing that it limits.
            const std::string_view label = trace::limit_name(static_cast<trace::Limit>(i));
            out.value(number_of(one), one_label("limit", label));
        }
    };
    write("used", "Use of a limit by the fullest reactor or partition", [](auto& one) {
        return one.use.used;
    });
    write("max", "Use from which tenants get only their share", [](auto& one) {
        return one.use.max;
    });
    write("hits_total", "Times that a limit has delayed, refused or evicted", [](auto& one) {
        return one.hits.total;
    });
}

void write_damage_metrics(const NodeSample& sample, Exposition& to) {
    MetricWriter out(to, "glasslog_storage_");
    const runtime::DamageCounters& damage = sample.damage;
    out.metric("damage_found_total", "Times that a file was found damaged or missing")
        .value(damage.found_count);
    out.metric("damage_repaired_total", "Times that a damaged file was repaired")
        .value(damage.repaired_count);
    out.metric("damaged_replicas", "Replicas whose damage is not repaired yet")
        .value(std::ranges::count_if(sample.replicas, &ReplicaSample::is_damaged));
    out.metric("torn_tails_total", "Unsynced ends of files that recovery has cut")
        .value(damage.torn_count);
    out.metric("unsealed_logs_total", "Logs that were verified because they had no seal")
        .value(damage.unsealed_count);
    out.metric("set_aside_bytes_total", "Bytes that were removed from logs, and kept beside them")
        .value(damage.set_aside_bytes);
    out.metric("scrubbed_bytes_total", "Bytes that the scrubber has verified")
        .value(damage.scrubbed_bytes);
    write_histogram(out.metric("sync_duration_seconds", "Time that the sync of a file takes"),
                    sample.syncs,
                    "");
}

std::string directory_label(std::string_view path) {
    std::string escaped;
    for (const char one : path) {
        if (one == '"' || one == '\\') escaped += '\\';
        escaped += one == '\n' ? ' ' : one;
    }
    return one_label("directory", escaped);
}

void write_directory_metrics(const NodeSample& sample, Exposition& to) {
    MetricWriter out(to, "glasslog_log_directory_");
    const auto write = [&](const char* name, const char* help, auto number_of) {
        out.metric(name, help, "directory");
        for (const DirectoryHealth& one : sample.directories)
            out.value(static_cast<std::uint64_t>(number_of(one)), directory_label(one.path));
    };
    write("free_bytes", "Free space of its disk", [](auto& one) { return one.space.free_bytes; });
    write("size_bytes", "Size of its disk", [](auto& one) { return one.space.total_bytes; });
    write("full", "1 while less than the reserve is free", [](auto& one) {
        return one.condition.is_full;
    });
    write("stalled", "1 while it makes no progress", [](auto& one) {
        return one.condition.is_stalled;
    });
    write("stalls_total", "Times that it has stalled", [](auto& one) { return one.stall_count; });
    write("failed", "1 if an error has taken it offline", [](auto& one) { return one.has_failed; });
    MetricWriter(to, "kafka_log_logmanager_")
        .metric("offlinelogdirectorycount", "Log directories that have failed")
        .value(std::ranges::count_if(sample.directories, &DirectoryHealth::has_failed));
}

Exposition exposition_of(const NodeSample& sample) {
    Exposition to;
    if (sample.is_broker) {
        write_topic_metrics(sample, to);
        write_replica_metrics(sample, to);
        write_partition_metrics(sample, to);
        write_fetch_metrics(sample, to);
        write_chore_metrics(sample, to);
        write_tallies(sample, to);
        write_group_metrics(sample, to);
        write_progress_metrics(sample, to);
    }
    if (sample.is_controller) write_controller_metrics(sample, to);
    write_quorum_metrics(sample.quorum, to);
    write_damage_metrics(sample, to);
    write_directory_metrics(sample, to);
    write_socket_metrics(sample, to);
    write_request_metrics(sample, to);
    write_process_metrics(sample, to);
    write_own_metrics(sample, to);
    write_limit_metrics(sample, to);
    return to;
}

}  // namespace

std::string prometheus_text(const NodeSample& sample) {
    return exposition_of(sample).text;
}

std::vector<MetricDeclaration> metric_declarations() {
    NodeSample sample;
    sample.is_broker = true;
    sample.is_controller = true;
    sample.image = std::make_shared<const metadata::Image>();
    return exposition_of(sample).metrics;
}

}  // namespace glasslog::broker

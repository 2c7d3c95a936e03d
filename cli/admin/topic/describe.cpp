#include "cli/admin/topic/describe.hpp"

#include "cli/admin/replicas/log_ends.hpp"
#include "cli/admin/topic/describe_text.hpp"
#include "cli/admin/topic/kafka_text.hpp"
#include "cli/common/kafka_format.hpp"
#include "cli/common/topic_pattern.hpp"
#include "core/client/admin/admin.hpp"
#include "core/client/admin/replicas.hpp"
#include "core/config/settings/topics.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <functional>
#include <set>
#include <utility>
#include <vector>

namespace glasslog::cli {
namespace {

using client::ClientError;
using client::TopicView;

// Special timestamps of ListOffsets. Sources: KIP-405, KIP-1005.
constexpr std::int64_t local_start_timestamp = -4;
constexpr std::int64_t last_copied_timestamp = -5;

struct TopicFacts {
    TopicView topic;
    std::vector<client::ConfigEntry> configs;
    std::vector<PartitionFacts> partitions;
};

std::int64_t min_isr_of(const std::vector<client::ConfigEntry>& configs) {
    std::int64_t value = 1;
    for (const client::ConfigEntry& config : configs) {
        if (config.name != settings::min_insync_replicas.key || !config.value) continue;
        std::from_chars(config.value->data(), config.value->data() + config.value->size(), value);
    }
    return value;
}

bool is_tiered_topic(const TopicFacts& facts) {
    return std::ranges::any_of(facts.configs, [](const client::ConfigEntry& config) {
        return config.name == settings::remote_storage_enable.key && config.value == "true";
    });
}

bool has_overrides(const TopicFacts& facts) {
    return std::ranges::any_of(facts.configs, [](const client::ConfigEntry& config) {
        return config.source == protocol::ConfigSource::dynamic_topic;
    });
}

bool is_wanted(const PartitionFacts& facts, const DescribeFlags& flags) {
    if (!flags.has_filter()) return true;
    return (flags.wants_under_replicated && is_under_replicated(facts)) ||
           (flags.wants_offline && is_offline(facts)) ||
           (flags.wants_under_min_isr && is_under_min_isr(facts)) ||
           (flags.wants_at_min_isr && is_at_min_isr(facts));
}

// Collects the facts from the brokers.
class Describer {
public:
    Describer(Session& session, const DescribeFlags& flags)
        : session_(session),
          flags_(flags),
          admin_(session.runtime(), session.config()),
          replicas_(session.runtime(), session.config()) {}

    Expected<std::vector<TopicFacts>, ClientError> describe() {
        std::vector<TopicView> topics = TRY(find_topics());
        if (flags_.hides_internal) std::erase_if(topics, std::mem_fn(&TopicView::is_internal));
        std::vector<TopicFacts> all;
        for (const TopicView& topic : topics) {
            TopicFacts facts{.topic = topic, .configs = {}, .partitions = {}};
            facts.configs = TRY(session_.wait<std::vector<client::ConfigEntry>>([&](auto done) {
                admin_.describe_configs({.name = topic.name}, std::move(done));
            }));
            if (!flags_.wants_overrides || has_overrides(facts)) all.push_back(std::move(facts));
        }
        add_partitions(all);
        add_logs(all);
        for (TopicFacts& facts : all) {
            if (flags_.has_filter() || !is_tiered_topic(facts)) continue;
            if (const auto added = add_tiers(facts.partitions); !added) {
                fmt::print(stderr,
                           "glasslog topic describe: the tiers of {} are unknown: {}\n",
                           facts.topic.name,
                           added.error().text());
            }
        }
        return all;
    }

private:
    Expected<std::vector<TopicView>, ClientError> find_topics() {
        if (flags_.topic.empty() || flags_.is_regex) {
            auto topics =
                TRY(matching_topics(session_, admin_, flags_.topic.empty() ? ".*" : flags_.topic));
            if (!topics.empty() || flags_.topic.empty()) return topics;
            return Unexpected{client::refused(protocol::WireError::unknown_topic_or_partition,
                                              fmt::format("no topic matches '{}'", flags_.topic))};
        }
        TopicView one = TRY(session_.wait<TopicView>(
            [&](auto done) { admin_.describe_topic(flags_.topic, std::move(done)); }));
        return std::vector<TopicView>{std::move(one)};
    }

    // Old brokers do not report the ELR, and without a controller the reassignments are unknown:
    // the rest is still useful.
    void add_partitions(std::vector<TopicFacts>& all) {
        std::vector<std::string> names;
        for (const TopicFacts& facts : all)
            names.push_back(facts.topic.name);
        if (names.empty()) return;
        using Sets = std::map<client::TopicPartition, client::ReplicaSets>;
        const auto sets = session_.wait<Sets>(
            [&](auto done) { replicas_.describe_replicas(names, std::move(done)); });
        const auto ongoing = session_.wait<client::Reassignments>(
            [&](auto done) { replicas_.list_reassignments(std::move(done)); });
        if (!ongoing) {
            fmt::print(stderr,
                       "glasslog topic describe: current reassignments are unknown: {}\n",
                       ongoing.error().text());
        }
        for (TopicFacts& facts : all) {
            for (const auto& [index, view] : facts.topic.partitions) {
                PartitionFacts one{.partition = {facts.topic.name, index}, .view = view};
                one.min_isr = min_isr_of(facts.configs);
                if (sets && sets->contains(one.partition)) one.sets = sets->at(one.partition);
                if (ongoing && ongoing->contains(one.partition))
                    one.reassignment = ongoing->at(one.partition);
                if (is_wanted(one, flags_)) facts.partitions.push_back(std::move(one));
            }
        }
    }

    void add_logs(std::vector<TopicFacts>& all) {
        std::map<NodeId, std::vector<client::TopicPartition>> wanted;
        for (const TopicFacts& facts : all) {
            for (const PartitionFacts& one : facts.partitions)
                want_logs(one, wanted);
        }
        const LogTable logs = find_logs(session_, replicas_, wanted);
        for (TopicFacts& facts : all) {
            for (PartitionFacts& one : facts.partitions)
                take_logs(logs, one);
        }
    }

    // Adds the tiers of those partitions that have a leader.
    Expected<void, ClientError> add_tiers(std::vector<PartitionFacts>& partitions) {
        std::vector<client::TopicPartition> led;
        for (const PartitionFacts& one : partitions) {
            if (!is_offline(one)) led.push_back(one.partition);
        }
        const auto list = [&](std::int64_t timestamp) {
            return session_.wait<std::vector<client::ListedOffset>>(
                [&](auto done) { admin_.list_offsets(led, timestamp, std::move(done)); });
        };
        // In this order, a growing log cannot show a gap between the tiers.
        const auto local = TRY(list(local_start_timestamp));
        const auto start = TRY(list(client::earliest_timestamp));
        const auto copied = TRY(list(last_copied_timestamp));
        const auto end = TRY(list(client::latest_timestamp));
        std::size_t i = 0;
        for (PartitionFacts& one : partitions) {
            if (is_offline(one)) continue;
            one.tiers = {start[i].offset, local[i].offset, copied[i].offset, end[i].offset};
            ++i;
        }
        return {};
    }

    // Only the logs on running brokers are requested.
    void want_logs(const PartitionFacts& one,
                   std::map<NodeId, std::vector<client::TopicPartition>>& wanted) {
        for (const NodeId id : one.view.replicas) {
            if (admin_.cluster().view().find_broker(id) != nullptr)
                wanted[id].push_back(one.partition);
        }
    }

    static void take_logs(const LogTable& logs, PartitionFacts& one) {
        const auto found = logs.find(one.partition);
        if (found == logs.end()) return;
        for (const auto& [id, log] : found->second) {
            one.lags[id] = lag_of(logs, one.partition, one.view.leader, id);
            if (log.size_bytes) one.sizes[id] = *log.size_bytes;
            if (log.is_damaged) one.damaged.push_back(id);
        }
    }

    Session& session_;
    const DescribeFlags& flags_;
    client::Admin admin_;
    client::ReplicaAdmin replicas_;
};

// Replicas that are still being added do not count.
std::set<std::int64_t> replication_factors(const TopicFacts& facts) {
    std::set<std::int64_t> factors;
    for (const PartitionFacts& one : facts.partitions) {
        const std::int64_t adding = one.reassignment ? std::ssize(one.reassignment->adding) : 0;
        factors.insert(std::ssize(one.view.replicas) - adding);
    }
    return factors;
}

void print_like_kafka(const TopicFacts& facts, const DescribeFlags& flags) {
    if (facts.partitions.empty()) return;
    if (!flags.has_filter()) {
        const std::int64_t factor = *replication_factors(facts).begin();
        fmt::print("{}\n", kafka_topic_line(facts.topic, facts.configs, factor));
    }
    if (flags.wants_overrides) return;
    for (const PartitionFacts& one : facts.partitions)
        fmt::print("{}\n", kafka_partition_line(one));
}

void print_topic(const TopicFacts& facts) {
    fmt::print("{}  id {}  partitions {}  replication factor {}\n",
               facts.topic.name,
               facts.topic.id,
               facts.topic.partitions.size(),
               fmt::join(replication_factors(facts), " or "));
    for (const client::ConfigEntry& config : facts.configs) {
        if (config.source == protocol::ConfigSource::dynamic_topic)
            fmt::print("  {}={}\n", config.name, config.value.value_or(""));
    }
    for (const std::string& line : partition_table(facts.partitions, PartitionLabel::index))
        fmt::print("  {}\n", line);
    for (const std::string& line : tier_table(facts.partitions))
        fmt::print("  {}\n", line);
}

void print_filtered(const std::vector<TopicFacts>& all) {
    std::vector<PartitionFacts> partitions;
    for (const TopicFacts& facts : all)
        partitions.insert(partitions.end(), facts.partitions.begin(), facts.partitions.end());
    if (partitions.empty()) return;
    for (const std::string& line : partition_table(partitions, PartitionLabel::name))
        fmt::print("{}\n", line);
}

Json topic_json(const TopicFacts& facts) {
    Json json;
    json["name"] = facts.topic.name;
    json["id"] = facts.topic.id.text();
    json["is_internal"] = facts.topic.is_internal;
    json["partitions"] = Json::array();
    for (const PartitionFacts& one : facts.partitions)
        json["partitions"].push_back(json_of(one));
    for (const client::ConfigEntry& config : facts.configs)
        json["configs"][config.name] = config.value ? Json(*config.value) : Json();
    return json;
}

void print_json(const std::vector<TopicFacts>& all, const DescribeFlags& flags) {
    Json list = Json::array();
    for (const TopicFacts& facts : all) {
        if (!flags.has_filter() || !facts.partitions.empty()) list.push_back(topic_json(facts));
    }
    const bool is_single =
        !flags.topic.empty() && !flags.has_filter() && !flags.is_regex && list.size() == 1;
    fmt::print("{}\n", to_text(is_single ? list.front() : list));
}

}  // namespace

void add_describe_flags(CLI::App& command, DescribeFlags& flags) {
    command.add_option("topic,--topic", flags.topic, "Name of the topic (default: all topics)");
    command.add_flag("--under-replicated",
                     flags.wants_under_replicated,
                     "List only partitions with replicas that are not in sync");
    command.add_flag("--offline", flags.wants_offline, "List only partitions without a leader");
    command.add_flag("--under-min-isr",
                     flags.wants_under_min_isr,
                     "List only partitions with fewer in-sync replicas than min.insync.replicas");
    command.add_flag("--at-min-isr",
                     flags.wants_at_min_isr,
                     "List only partitions with exactly min.insync.replicas in-sync replicas");
    command.add_flag("--with-settings",
                     flags.wants_overrides,
                     "Show only topics that have settings of their own");
    command.add_flag("--exclude-internal", flags.hides_internal, "Leave out internal topics");
    command.add_flag("--if-exists", flags.is_tolerant, "Succeed if the topic does not exist");
    add_regex_flag(command, flags.is_regex);
    add_kafka_format_flag(command, flags.is_kafka_format, "kafka-topics");
    command.add_flag("--json", flags.is_json, "Print a JSON object, or an array of topics");
    add_client_flags(command, flags.client);
    command.footer(
        "isr: in-sync replicas. elr: replicas outside the ISR that have all committed records.\n"
        "lag: followers that are behind the leader, and by how many records.\n"
        "A tiered topic has a second table, with the offsets in the store and on the disk.\n"
        "Examples:\n"
        "  glasslog topic describe orders\n"
        "  glasslog topic describe orders --json\n"
        "  glasslog topic describe --under-replicated --offline");
}

ExitCode describe_topics(const DescribeFlags& flags) {
    const auto config = cluster_config(flags.client);
    if (!config) return complain("topic describe", config.error());
    Session session(*config);
    Describer describer(session, flags);
    const auto all = describer.describe();
    if (!all) {
        if (flags.is_tolerant &&
            all.error().code == protocol::WireError::unknown_topic_or_partition)
            return ExitCode::done;
        if (flags.is_kafka_format) print_kafka_topic_error(all.error(), flags.topic);
        return fail("topic describe", all.error(), flags.client);
    }
    if (flags.is_json) {
        print_json(*all, flags);
    } else if (flags.is_kafka_format) {
        for (const TopicFacts& facts : *all)
            print_like_kafka(facts, flags);
    } else if (flags.has_filter()) {
        print_filtered(*all);
    } else {
        for (const TopicFacts& facts : *all)
            print_topic(facts);
    }
    return ExitCode::done;
}

}  // namespace glasslog::cli

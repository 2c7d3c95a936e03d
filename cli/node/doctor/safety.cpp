#include "cli/node/doctor/safety.hpp"

#include "core/broker/cluster/internal_replicas.hpp"
#include "core/broker/config/node_options.hpp"
#include "core/config/defaults.hpp"
#include "core/config/settings/logs.hpp"
#include "core/config/settings/security.hpp"
#include "core/config/settings/zookeeper_mode.hpp"
#include "core/metadata/configs/redundancy.hpp"

#include <fmt/ranges.h>

#include <algorithm>

namespace glasslog::cli {
namespace {

// Returns "KEY=VALUE" for each of these keys that the file gives a number below `safe`.
std::vector<std::string> written_below(const broker::Config& config,
                                       const std::vector<const char*>& keys,
                                       std::int64_t safe) {
    std::vector<std::string> found;
    for (const char* const key : keys) {
        const auto at = key == nullptr ? config.properties.end() : config.properties.find(key);
        if (at != config.properties.end() && config::parse_integer(at->second) < safe)
            found.push_back(fmt::format("{}={}", key, at->second));
    }
    return found;
}

void add_weaker(const std::vector<std::string>& written, std::string_view risk, Diagnoses& out) {
    if (written.empty()) return;
    out.push_back({Severity::warning,
                   "settings",
                   fmt::format("weaker than the default: {}; {}", fmt::join(written, ", "), risk)});
}

void add_topics(const std::vector<std::string>& names, std::string_view finding, Diagnoses& out) {
    constexpr std::ptrdiff_t shown_count_max = 20;
    if (names.empty()) return;
    const auto shown_end = names.begin() + std::min(std::ssize(names), shown_count_max);
    const std::string rest =
        shown_end == names.end() ? "" : fmt::format(" and {} more", names.end() - shown_end);
    out.push_back(
        {Severity::warning,
         "topics",
         fmt::format("{}{}: {}", fmt::join(names.begin(), shown_end, ", "), rest, finding)});
}

}  // namespace

void diagnose_durability(const broker::Config& config, Diagnoses& out) {
    if (!config.roles.is_broker) return;
    const metadata::Image no_topics;
    const std::int64_t unsynced_count =
        metadata::topic_settings({no_topics, config.properties, config.node_id}, "").flush_messages;
    if (unsynced_count == 1) {
        return out.push_back({Severity::ok,
                              "disk",
                              "records are synced before they are acknowledged, unless a topic has "
                              "a flush setting; with acks=all, a "
                              "power loss of all machines loses none"});
    }
    std::vector<const char*> keys{settings::glasslog_durable_acks.key};
    keys.push_back(settings::flush_messages.synonyms.front());
    keys.insert(keys.end(), settings::flush_ms.synonyms.begin(), settings::flush_ms.synonyms.end());
    if (!config::has_safe_defaults(config.properties))
        keys.push_back(settings::glasslog_defaults.key);
    std::vector<std::string> causes;
    for (const char* const key : keys) {
        if (key != nullptr && config.properties.contains(key))
            causes.push_back(fmt::format("{}={}", key, config.properties.at(key)));
    }
    const std::string extent =
        unsynced_count == settings::flush_messages.default_value
            ? "all that is not synced yet, usually the last 30 seconds"
            : fmt::format("up to {} records of each partition", unsynced_count - 1);
    add_weaker(
        causes,
        fmt::format("records are acknowledged before they are synced, so a power loss of all "
                    "replicas can lose {}, also offsets and transactions",
                    extent),
        out);
    out.back().check = "disk";
}

void diagnose_weak_settings(const broker::Config& config, Diagnoses& out) {
    if (!config::has_safe_defaults(config.properties)) {
        add_weaker({"glasslog.defaults=kafka"},
                   "unless other settings say otherwise, a new topic has one replica, and begins "
                   "again at offset 0 if its disk is lost",
                   out);
    }
    if (const std::string* name = config.find(settings::authorizer_class_name);
        name && name->empty())
        add_weaker({"authorizer.class.name="}, "this node ignores the ACLs of the cluster", out);
    if (const std::string* value = config.find(settings::zookeeper_set_acl);
        config.zookeeper && value && !config::is_true(*value))
        add_weaker({"zookeeper.set.acl=false"},
                   "every client of ZooKeeper can change the ACLs",
                   out);
    const auto& unclean = settings::unclean_leader_election_enable;
    if (config::value_in(config.properties, unclean)) {
        add_weaker({fmt::format("{}=true", unclean.key)},
                   "a replica that lacks acknowledged records can become the leader",
                   out);
    }
    if (!config.zookeeper && !broker::is_part_of_cluster(config)) return;  // it stays alone
    std::vector<const char*> factors{settings::default_replication_factor.key};
    std::vector<const char*> minimums{settings::min_insync_replicas.key};
    for (const broker::InternalTopic& topic : broker::internal_topics) {
        factors.push_back(topic.factor_key);
        minimums.push_back(topic.min_isr_key);
    }
    add_weaker(written_below(config, factors, metadata::safe_replica_count),
               "without a setting, these topics get three replicas where there are three brokers",
               out);
    add_weaker(
        written_below(config, minimums, metadata::safe_min_isr(metadata::safe_replica_count)),
        "one of three replicas can acknowledge a record alone, which is lost with its disk",
        out);
}

void diagnose_topics(const metadata::Image& image, const broker::Config& config, Diagnoses& out) {
    const metadata::ConfigLayers layers{image, config.properties, config.node_id};
    const std::int64_t possible =
        metadata::safe_replicas_on(static_cast<std::int64_t>(image.brokers.size()));
    std::vector<std::string> with_few_replicas;
    std::vector<std::string> with_low_minimum;
    std::vector<std::string> unsynced;
    std::vector<std::string> unclean;
    image.topics.for_each([&](const std::string& name, const metadata::TopicPtr& topic) {
        const std::int64_t replica_count = metadata::fewest_replicas(*topic);
        if (replica_count < possible) with_few_replicas.push_back(name);
        if (metadata::topic_value(layers, name, settings::min_insync_replicas) <
            metadata::safe_min_isr(replica_count))
            with_low_minimum.push_back(name);
        if (config.roles.is_broker && metadata::topic_settings(layers, name).flush_messages != 1)
            unsynced.push_back(name);
        if (metadata::topic_value(layers, name, settings::unclean_leader_election_enable))
            unclean.push_back(name);
    });
    add_topics(unclean,
               "with unclean.leader.election.enable, a replica that lacks acknowledged records can "
               "become the leader",
               out);
    const metadata::Image no_topics;
    if (metadata::topic_settings({no_topics, config.properties, config.node_id}, "")
            .flush_messages == 1) {
        add_topics(
            unsynced,
            "a flush setting of the topic or the cluster has turned durable acknowledgements "
            "off; remove it, or write glasslog.durable.acks=true",
            out);
    }
    add_topics(with_few_replicas,
               fmt::format("fewer than {0} replicas; add some with: glasslog reassign TOPIC "
                           "--replication-factor {0}",
                           possible),
               out);
    add_topics(with_low_minimum,
               "one of three replicas can acknowledge a record alone; prevent that with: glasslog "
               "config set --topic TOPIC min.insync.replicas=2",
               out);
}

}  // namespace glasslog::cli

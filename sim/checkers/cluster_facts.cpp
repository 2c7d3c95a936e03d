#include "sim/checkers/cluster_facts.hpp"

#include "core/broker/reactor.hpp"
#include "core/config/settings/topics.hpp"
#include "core/config/settings/transactions.hpp"
#include "core/coordinator/group/machine/group_settings.hpp"
#include "core/coordinator/share/machine/dead_letters.hpp"
#include "core/zookeeper_mode/coordination.hpp"

#include <algorithm>

namespace glasslog::sim {
namespace {

void add_letter_rules(const metadata::ConfigLayers& layers,
                      const std::string& topic,
                      QueueRules& rules) {
    if (topic.empty() || coordinator::share::dead_letter_topic_complaint(layers, topic)) {
        rules.writes_letters = false;
        return;
    }
    const auto is_default = [&](const auto& limit) {
        return metadata::topic_value(layers, topic, limit) >= limit.default_value;
    };
    rules.accepts_any_timestamp &= is_default(settings::message_timestamp_before_max_ms) &&
                                   is_default(settings::message_timestamp_after_max_ms);
}

}  // namespace

metadata::ImagePtr ClusterFacts::image_of(NodeId broker) {
    if (auto* const mode = cluster_.zookeeper_mode(broker)) return mode->image();
    metadata::Service* const service = cluster_.metadata(broker);
    return service == nullptr ? nullptr : service->image();
}

bool ClusterFacts::has_former_topic(NodeId broker, const std::string& topic) {
    const metadata::ImagePtr latest = latest_image_();
    const metadata::Topic* const present = latest == nullptr ? nullptr : latest->find_topic(topic);
    const auto is_behind = [&](NodeId node) {
        const metadata::ImagePtr image = image_of(node);
        const metadata::Topic* const own = image == nullptr ? nullptr : image->find_topic(topic);
        return own == nullptr || present == nullptr || own->id != present->id;
    };
    if (broker != no_node) return is_behind(broker);
    World& world = cluster_.world();
    return std::ranges::any_of(cluster_.setup().brokers, [&](const std::string& name) {
        const NodeId node = *world.find_node(name);
        return world.is_running(node) && is_behind(node);
    });
}

GroupLimits ClusterFacts::group_limits(NodeId broker, const std::string& group) {
    const metadata::ImagePtr image = broker == no_node ? nullptr : image_of(broker);
    if (image == nullptr) return {};
    const coordinator::Options& usual =
        dynamic_cast<BrokerProgram&>(*cluster_.world().program(broker)).group_options();
    constexpr std::int64_t minutes_max = 100'000'000;  // about as many as a Duration can hold
    const coordinator::GroupSettings own(*image, group);
    return {.offsets_retention =
                Duration::seconds(60 * std::min(usual.offsets.retention_minutes, minutes_max)),
            .session_timeout = std::max(
                {own.time(settings::group_consumer_session_timeout, usual.consumer.session_timeout),
                 own.time(settings::group_streams_session_timeout, usual.streams.session_timeout),
                 own.time(settings::group_share_session_timeout, usual.share.session_timeout)}),
            .lock_duration =
                own.time(settings::group_share_record_lock_duration, usual.share.lock_duration),
            .delivery_count_max = own.number(settings::group_share_delivery_count_limit,
                                             usual.share.delivery_count_max),
            .standby_count = own.number(settings::group_streams_num_standby_replicas,
                                        usual.streams.standby_count),
            .classic_member_count_max = usual.classic.member_count_max,
            .consumer_member_count_max = usual.consumer.member_count_max,
            .streams_member_count_max = usual.streams.member_count_max,
            .may_migrate = usual.consumer.may_upgrade && usual.consumer.may_downgrade};
}

QueueRules ClusterFacts::queue_rules(NodeId broker, const std::string& group) {
    auto& program = dynamic_cast<BrokerProgram&>(*cluster_.world().program(broker));
    const broker::Config& config = *cluster_.config_of(broker);
    QueueRules rules;
    for (std::int32_t i = 0; i < program.reactor(0).runtime().reactor_count; ++i) {
        const metadata::Image& image = program.reactor(static_cast<std::size_t>(i)).image();
        const coordinator::GroupSettings own(image, group);
        const std::int64_t limit = own.number(settings::group_share_delivery_count_limit,
                                              program.group_options().share.delivery_count_max);
        rules.delivery_count_min = std::min(rules.delivery_count_min, limit);
        const bool is_isolated = own.reads_committed(program.group_options().share.reads_committed);
        (is_isolated ? rules.is_read_uncommitted : rules.is_read_committed) = false;
        add_letter_rules({image, config.properties, broker},
                         coordinator::share::dead_letter_topic(image, group),
                         rules);
    }
    return rules;
}

bool ClusterFacts::verifies_transactions(NodeId broker) {
    auto& program = dynamic_cast<BrokerProgram&>(*cluster_.world().program(broker));
    for (std::int32_t i = 0; i < program.reactor(0).runtime().reactor_count; ++i) {
        const broker::Reactor& reactor = program.reactor(static_cast<std::size_t>(i));
        if (!reactor.setting(settings::transaction_partition_verification_enable)) return false;
    }
    return true;
}

}  // namespace glasslog::sim

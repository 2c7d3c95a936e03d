#include "cli/node/broker/broker_id.hpp"

#include "core/broker/config/node_options.hpp"
#include "core/config/settings/zookeeper_mode.hpp"
#include "core/os/os_node.hpp"
#include "core/zookeeper_mode/first_contact.hpp"
#include "core/zookeeper_mode/options.hpp"
#include "core/zookeeper_mode/znodes.hpp"

namespace glasslog::cli {
namespace {

namespace mode = zookeeper::kafka;

Expected<NodeId, IoError> id_from_sequence(const zookeeper::Reply& reply,
                                           NodeId reserved_max,
                                           const zookeeper::Ensemble& ensemble) {
    const auto failure = [&](std::string why) {
        return Unexpected{IoError{.subject = mode::subject_of(ensemble),
                                  .detail = "cannot generate a broker id: " + why}};
    };
    if (reply.error != zookeeper::Error::ok) {
        return failure(fmt::format("cannot write the znode {}: {}; check its ACL, or set broker.id",
                                   mode::paths::broker_id_sequence,
                                   name(reply.error)));
    }
    if (reply.stat.version <= 0 || reply.stat.version > INT32_MAX - reserved_max.value())
        return failure("no id is left above reserved.broker.max.id; set broker.id");
    return NodeId(reserved_max.value() + reply.stat.version);
}

}  // namespace

Expected<std::optional<NodeId>, InputError> plan_broker_id(const broker::Config& config,
                                                           NodeId stored,
                                                           const std::string& where) {
    const auto reject = [&](std::string what, std::string expected, std::string hint) {
        return Unexpected{InputError{where, std::move(what), std::move(expected), std::move(hint)}};
    };
    const std::optional<NodeId> not_needed;
    if (!config.zookeeper) return not_needed;
    const std::int32_t reserved = config.get(settings::reserved_broker_max_id);
    if (stored != no_node) return not_needed;
    if (!config.get(settings::broker_id_generation_enable)) {
        if (config.node_id != no_node) return not_needed;
        return reject("broker.id is missing, and broker.id.generation.enable is false",
                      {},
                      "set it to a number that no other broker has");
    }
    if (config.node_id == no_node) return std::optional(NodeId(reserved));
    if (config.node_id.value() <= reserved) return not_needed;
    return reject(fmt::format("broker.id={} could be generated for another broker", config.node_id),
                  fmt::format("at most {} (reserved.broker.max.id)", reserved),
                  "raise that setting, or set broker.id.generation.enable=false");
}

Expected<NodeId, IoError> generate_broker_id(const broker::Config& config, NodeId reserved_max) {
    const mode::ModeOptions options = broker::zookeeper_options(config, {});
    os::OsNode node(os::OsNodeConfig{.reactors = 1, .worker_threads = 1});
    const runtime::Runtime runtime = node.runtimes().front();
    mode::BrokerSession session(runtime, options.client, [] {}, [](const auto&) {});
    std::optional<Expected<NodeId, IoError>> result;
    const auto connected = [&](const Expected<std::string, IoError>& cluster_id) {
        if (!cluster_id) {
            result.emplace(Unexpected{cluster_id.error()});
            return;
        }
        // If the write is executed twice, one id is skipped.
        session.send_until_answered(
            {zookeeper::set_data(mode::paths::broker_id_sequence, "")},
            [&](const mode::Replies& replies) {
                result.emplace(
                    id_from_sequence(replies.front(), reserved_max, options.client.ensemble));
            });
    };
    mode::FirstContact contact(runtime, session, options, connected);
    node.run_until([&] { return result.has_value(); });
    bool is_closed = false;
    session.close([&] { is_closed = true; });
    node.run_until([&] { return is_closed; }, options.connection_timeout);
    return *result;
}

}  // namespace glasslog::cli

#include "sim/checkers/zookeeper/mode_chores.hpp"

#include "core/base/text/parse.hpp"
#include "core/metadata/image/image_delta.hpp"
#include "core/zookeeper/member/member.hpp"
#include "core/zookeeper_mode/config_znodes.hpp"
#include "core/zookeeper_mode/coordination.hpp"
#include "core/zookeeper_mode/znodes.hpp"
#include "sim/specification/chores.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>
#include <tuple>

namespace glasslog::sim {
namespace {

namespace kafka = zookeeper::kafka;
namespace paths = kafka::paths;

using Paths = std::set<std::string>;

zookeeper::Reply znode_at(const zookeeper::Tree& tree, const std::string& path) {
    return tree.read(zookeeper::get_data(path), {});
}

metadata::Image stored_settings(const zookeeper::Tree& tree) {
    constexpr std::string_view folder = "/config/";
    metadata::ImageDelta delta{metadata::Image()};
    const auto add = [&](std::string_view path, const zookeeper::Znode& znode) {
        const std::string entity(path.substr(folder.size()));
        for (const auto& [key, value] : kafka::parse_config(znode.data)) {
            if (const auto record = kafka::record_of({entity, key, value})) delta.apply(*record);
        }
    };
    tree.state().znodes.for_each_below("/config", add);
    return delta.finish();
}

// Adds the znodes of the settings and quotas that the broker has with other values, or not at all.
// A broker reads the settings of a topic again when the topic is created.
void compare_settings(const metadata::Image& stored, const metadata::Image& own, Paths& different) {
    const auto add = [&](const metadata::Record& record) {
        different.insert(kafka::config_path(kafka::edit_of(record, stored)->entity));
    };
    const auto compare = [&](const metadata::ConfigResource& resource, const auto&) {
        const bool is_of_topic = resource.type == metadata::ConfigResourceType::topic;
        if (is_of_topic && own.find_topic(resource.name) == nullptr) return;
        if (stored.configs_of(resource) != own.configs_of(resource))
            add(protocol::ConfigRecord{resource.type, resource.name, "", std::nullopt});
    };
    stored.configs.for_each(compare);
    own.configs.for_each(compare);
    decltype(own.security.quotas)::for_each_change(
        stored.security.quotas,
        own.security.quotas,
        [&](const auto&, const auto* one, const auto* other) {
            if (one == nullptr || other == nullptr || (*one)->value != (*other)->value)
                add(one != nullptr ? **one : **other);
        });
}

// A broker that is not registered stays in the image as fenced.
void compare_brokers(const zookeeper::Tree& tree, const metadata::Image& own, Paths& different) {
    std::set<NodeId> ids;
    for (const std::string& name : tree.state().znodes.children_of(paths::brokers))
        ids.insert(NodeId(parse_digits<std::int32_t>(name).value_or(-1)));
    own.brokers.for_each([&](NodeId id, const auto&) { ids.insert(id); });
    for (const NodeId id : ids) {
        const auto stored = kafka::parse_broker(id, znode_at(tree, paths::broker(id)));
        const metadata::Broker* const known = own.find_broker(id);
        const bool is_live = known != nullptr && !known->is_fenced;
        if (is_live != stored.has_value() ||
            (stored && (known->rack != stored->rack ||
                        !std::ranges::is_permutation(known->endpoints, stored->endpoints))))
            different.insert(paths::broker(id));
    }
}

bool has_state(const metadata::PartitionState& known, const zookeeper::Reply& znode) {
    const std::optional<kafka::StateZnode> stored = kafka::parse_state(znode.data);
    return stored && known.partition_epoch == znode.stat.version &&
           std::tie(known.leader, known.leader_epoch, known.isr) ==
               std::tie(stored->leader, stored->leader_epoch, stored->isr);
}

void compare_topics(const zookeeper::Tree& tree, const metadata::Image& own, Paths& different) {
    Paths names;
    for (const std::string& name : tree.state().znodes.children_of(paths::topics))
        names.insert(name);
    own.topics.for_each([&](const std::string& name, const auto&) { names.insert(name); });
    const auto replicas = &metadata::PartitionState::replicas;
    for (const std::string& name : names) {
        const auto stored = kafka::parse_topic(name, znode_at(tree, paths::topic(name)));
        const metadata::Topic* const known = own.find_topic(name);
        if (!stored || known == nullptr || known->id != stored->id ||
            !std::ranges::equal(known->partitions, stored->partitions, {}, replicas, replicas)) {
            different.insert(paths::topic(name));
            continue;
        }
        for (std::size_t at = 0; at < known->partitions.size(); ++at) {
            const std::string path = paths::state(name, kafka::index_at(at));
            if (!has_state(known->partitions[at], znode_at(tree, path))) different.insert(path);
        }
    }
}

void compare_roles(const zookeeper::Tree& tree,
                   NodeId broker,
                   const kafka::Coordination& mode,
                   Paths& different) {
    const zookeeper::Reply registration = znode_at(tree, paths::broker(broker));
    if (registration.stat.czxid.value() != mode.epoch().value())
        different.insert(paths::broker(broker));
    const bool is_elected =
        znode_at(tree, paths::controller).stat.ephemeral_owner == mode.session();
    if (is_elected != mode.controller_epoch().has_value() ||
        is_elected != (mode.image()->controller == broker))
        different.insert(paths::controller);
}

// A watch fires once, and ends with its session. If it is not set again, the broker agrees with the
// znode only until the next change, which a run need not contain.
Paths missing_watches(ScenarioEnsemble& ensemble,
                      const zookeeper::Tree& tree,
                      NodeId broker,
                      const kafka::Coordination& mode) {
    Paths missing{paths::config_changes, paths::controller, paths::broker(broker)};
    if (mode.controller_epoch()) {
        missing.insert({paths::brokers,
                        paths::topics,
                        paths::deletions,
                        paths::reassignments,
                        paths::elections});
        for (const std::string& name : tree.state().znodes.children_of(paths::topics))
            missing.insert(paths::topic(name));
    }
    for (const NodeId node : ensemble.servers()) {
        const zookeeper::Server* const server = ensemble.server(node);
        if (server == nullptr) continue;
        const zookeeper::MemberState& state = server->member().state();
        for (const zookeeper::WatchEntry& watch : state.watches.all()) {
            if (state.by_session.contains({mode.session(), watch.connection}))
                missing.erase(watch.path);
        }
    }
    return missing;
}

// A partition owes the end of its recovery and reassignment once all its replicas are in sync.
Paths unfinished_work(const zookeeper::Tree& tree) {
    Paths unfinished;
    const zookeeper::Znodes& znodes = tree.state().znodes;
    for (const char* const request : {paths::reassignments, paths::elections}) {
        if (znodes.find(request) != nullptr) unfinished.insert(request);
    }
    for (const std::string& name : znodes.children_of(paths::deletions))
        unfinished.insert(paths::deletion(name));
    for (const std::string& name : znodes.children_of(paths::topics)) {
        const auto topic = kafka::parse_topic(name, znode_at(tree, paths::topic(name)));
        for (std::size_t at = 0; topic && at < topic->partitions.size(); ++at) {
            const metadata::PartitionState& assigned = topic->partitions[at];
            const std::string path = paths::state(name, kafka::index_at(at));
            const auto state = kafka::parse_state(znode_at(tree, path).data);
            if (!state || state->isr.size() < assigned.replicas.size()) continue;
            if (state->leader_recovery_state != 0) unfinished.insert(path);
            if (!assigned.adding_replicas.empty() || !assigned.removing_replicas.empty())
                unfinished.insert(paths::topic(name));
        }
    }
    return unfinished;
}

}  // namespace

void list_mode_chores(ScenarioCluster& cluster,
                      const zookeeper::Tree& tree,
                      std::vector<Chore>& into) {
    const metadata::Image settings = stored_settings(tree);
    for (const std::string& name : cluster.setup().brokers) {
        const NodeId broker = *cluster.world().find_node(name);
        const kafka::Coordination* const mode = cluster.zookeeper_mode(broker);
        if (mode == nullptr) continue;
        const auto add = [&](const char* what, const Paths& znodes) {
            for (const std::string& path : znodes)
                into.push_back(
                    {&property::metadata_applied, fmt::format("{} {} {}", name, what, path), {}});
        };
        const metadata::ImagePtr own = mode->image();
        Paths different;
        compare_settings(settings, *own, different);
        compare_brokers(tree, *own, different);
        compare_topics(tree, *own, different);
        compare_roles(tree, broker, *mode, different);
        add("does not agree with", different);
        add("does not watch", missing_watches(cluster.ensemble(), tree, broker, *mode));
    }
    for (const std::string& path : unfinished_work(tree))
        into.push_back({&property::metadata_tended, "the change in " + path + " does not end", {}});
}

}  // namespace glasslog::sim

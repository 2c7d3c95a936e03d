#include "core/zookeeper_mode/cluster_reader.hpp"

#include "core/base/text/parse.hpp"
#include "core/metadata/image/node_sets.hpp"
#include "core/zookeeper_mode/znodes.hpp"

#include <utility>

namespace glasslog::zookeeper::kafka {
namespace {

using ClusterDone = UniqueFunction<void(StoredCluster)>;

// False if the znode exists, but cannot be used. It must not count as missing: the controller would
// take the partition for new, with all replicas in sync, and could elect one that lacks records.
bool take_state(const Reply& znode, metadata::PartitionState& partition) {
    if (znode.error == Error::no_node) return true;
    const std::optional<StateZnode> state = parse_state(znode.data);
    if (!state) return false;
    // The topic's znode is written last, so a cancelled reassignment can leave more in the ISR.
    partition.isr =
        metadata::without(state->isr, metadata::without(state->isr, partition.replicas));
    partition.leader = metadata::contains(partition.isr, state->leader) ? state->leader : no_node;
    partition.leader_epoch = state->leader_epoch;
    partition.leader_recovery_state = state->leader_recovery_state;
    partition.partition_epoch = znode.stat.version;
    for (const NodeId id : state->emptied)
        mark_emptied(partition, id);
    return true;
}

void take_states(const Replies& znodes, StoredCluster& cluster) {
    auto znode = znodes.begin();
    for (metadata::Topic& topic : cluster.topics) {
        for (std::size_t at = 0; at < topic.partitions.size(); ++at, ++znode) {
            if (!take_state(*znode, topic.partitions[at]))
                cluster.unreadable_topics.insert(topic.name);
            cluster.written_at[{topic.id, index_at(at)}] = znode->stat.mzxid;
        }
    }
    std::erase_if(cluster.topics, [&](const metadata::Topic& topic) {
        return cluster.unreadable_topics.contains(topic.name);
    });
}

void read_states(BrokerSession& session, StoredCluster cluster, ClusterDone done) {
    std::vector<Request> requests;
    for (const metadata::Topic& topic : cluster.topics) {
        for (std::size_t at = 0; at < topic.partitions.size(); ++at)
            requests.push_back(get_data(paths::state(topic.name, index_at(at))));
    }
    auto read = [&session, cluster = std::move(cluster), done = std::move(done)](
                    const Replies& znodes) mutable {
        take_states(znodes, cluster);
        read_brokers(
            session,
            [cluster = std::move(cluster), done = std::move(done)](LiveBrokers brokers) mutable {
                cluster.brokers = std::move(brokers);
                done(std::move(cluster));
            });
    };
    session.send_until_answered(std::move(requests), std::move(read));
}

void take_assignments(const std::vector<std::string>& names,
                      const Replies& znodes,
                      const TopicIds& earlier,
                      StoredCluster& cluster) {
    std::set<Uuid> ids;
    for (std::size_t at = 0; at < names.size(); ++at) {
        if (znodes[at].error == Error::no_node) continue;
        std::optional<metadata::Topic> topic = parse_topic(names[at], znodes[at], earlier);
        if (topic && ids.insert(topic->id).second) {
            if (needs_topic_id(*topic, znodes[at]))
                cluster.id_repairs.push_back(
                    set_data(paths::topic(names[at]), topic_text(*topic), znodes[at].stat.version));
            cluster.topics.push_back(std::move(*topic));
        } else {
            cluster.unreadable_topics.insert(names[at]);
        }
    }
}

// Adds the children of paths[from…], and then theirs.
void list_level(BrokerSession& session,
                std::vector<std::string> paths,
                std::size_t from,
                PathsDone done) {
    if (from == paths.size()) return done(std::move(paths));
    std::vector<Request> requests;
    for (std::size_t at = from; at < paths.size(); ++at)
        requests.push_back(get_children(paths[at]));
    auto listed = [&session, paths = std::move(paths), from, done = std::move(done)](
                      const Replies& replies) mutable {
        for (std::size_t at = 0; at < replies.size(); ++at) {
            for (const std::string& child : replies[at].names)
                paths.push_back(fmt::format("{}/{}", paths[from + at], child));
        }
        list_level(session, std::move(paths), from + replies.size(), std::move(done));
    };
    session.send_until_answered(std::move(requests), std::move(listed));
}

}  // namespace

void list_subtrees(BrokerSession& session, std::vector<std::string> roots, PathsDone done) {
    list_level(session, std::move(roots), 0, std::move(done));
}

void read_brokers(BrokerSession& session, UniqueFunction<void(LiveBrokers)> done) {
    auto listed = [&session, done = std::move(done)](const Replies& replies) mutable {
        const std::vector<std::string>& names = replies.front().names;
        auto read = [names, done = std::move(done)](const Replies& znodes) mutable {
            LiveBrokers brokers;
            for (std::size_t at = 0; at < names.size(); ++at) {
                const NodeId id(parse_digits<std::int32_t>(names[at]).value_or(-1));
                auto broker = parse_broker(id, znodes[at]);
                if (broker && id != no_node) brokers.emplace(id, std::move(*broker));
            }
            done(std::move(brokers));
        };
        session.send_until_answered(read_children(paths::brokers, names), std::move(read));
    };
    session.send_until_answered({get_children(paths::brokers, Watch::yes)}, std::move(listed));
}

// After the sync, the server has applied every earlier write, also one whose reply was lost.
// Without it, a lagging server could return the block of producer ids before the last one, and the
// controller would hand out the last one again. The property `producer-ids-disjoint` checks it.
void read_cluster(BrokerSession& session, TopicIds earlier, ClusterDone done) {
    auto listed = [&session, earlier = std::move(earlier), done = std::move(done)](
                      const Replies& replies) mutable {
        StoredCluster cluster;
        if (replies[1].error == Error::ok)
            cluster.next_producer_id = parse_producer_ids(replies[1].data);
        cluster.trusted = parse_known_brokers(replies[3].data);
        const std::vector<std::string>& names = replies[2].names;
        auto read = [&session,
                     names,
                     earlier = std::move(earlier),
                     cluster = std::move(cluster),
                     done = std::move(done)](const Replies& znodes) mutable {
            take_assignments(names, znodes, earlier, cluster);
            read_states(session, std::move(cluster), std::move(done));
        };
        session.send_until_answered(read_children(paths::topics, names, Watch::yes),
                                    std::move(read));
    };
    session.send_until_answered({sync("/"),
                                 get_data(paths::producer_ids),
                                 get_children(paths::topics, Watch::yes),
                                 get_data(paths::trusted_epochs)},
                                std::move(listed));
}

}  // namespace glasslog::zookeeper::kafka

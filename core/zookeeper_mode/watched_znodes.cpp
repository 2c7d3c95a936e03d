// What the controller does when it has read a watched znode: brokers that come and go, topics that
// others write, and the requests below /admin.

#include "core/base/check.hpp"
#include "core/metadata/image/node_sets.hpp"
#include "core/zookeeper_mode/active_controller.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::zookeeper::kafka {
namespace {

constexpr Uuid reporting_incarnation{0x8000, 0};
static_assert(metadata::reports_logs(reporting_incarnation));

protocol::RegisterBrokerRecord registration_of(const metadata::Broker& broker) {
    protocol::RegisterBrokerRecord record;
    record.broker_id = broker.id;
    record.broker_epoch = broker.epoch;
    for (const metadata::ListenerEndpoint& one : broker.endpoints)
        record.endpoints.push_back({one.name, one.host, one.port, one.security_protocol});
    record.rack = broker.rack;
    record.fenced = false;
    if (broker.previous_epoch) record.incarnation_id = reporting_incarnation;
    return record;
}

std::vector<metadata::Record> records_of(const StoredCluster& cluster) {
    std::vector<metadata::Record> records;
    for (const metadata::Topic& topic : cluster.topics) {
        records.emplace_back(protocol::TopicRecord{topic.name, topic.id});
        for (std::size_t at = 0; at < topic.partitions.size(); ++at)
            records.emplace_back(partition_record({topic.id, index_at(at)}, topic.partitions[at]));
    }
    if (cluster.next_producer_id)
        records.emplace_back(
            protocol::ProducerIdsRecord{no_node, no_broker_epoch, *cluster.next_producer_id});
    return records;
}

metadata::Request admin_request(const std::string& path, const Buffer& data) {
    protocol::AlterPartitionReassignmentsRequest reassignment;
    protocol::ElectLeadersRequest election;
    election.topic_partitions.emplace();
    for (const ListedPartition& one : parse_partition_list(data)) {
        reassignment.topics.push_back({one.topic, {{one.index, one.replicas}}});
        election.topic_partitions->push_back({one.topic, {one.index}});
    }
    if (path == paths::reassignments) return reassignment;
    return election;
}

}  // namespace

// ------------------------------------------------------------------------------------- fail-over

namespace {

// True if none of the broker's former log directories is left. Kafka and version 1.0 report no ids
// of directories, so after them, only a start without any replica shows that.
bool has_lost_directories(const KnownBroker& before, const metadata::Broker& now) {
    if (before.directories.empty())
        return now.epoch != before.epoch && now.previous_epoch == epoch_without_replicas;
    const std::vector<Uuid>& ids = now.log_directories;
    return !ids.empty() && std::ranges::find_first_of(ids, before.directories) == ids.end();
}

}  // namespace

void ActiveController::load() {
    fired_ = {paths::deletions, paths::reassignments, paths::elections};
    read_cluster(context_.session,
                 std::exchange(topic_ids_, {}),
                 gate_.wrap([this](StoredCluster cluster) {
                     // Topics that are being deleted must not get new leaders.
                     auto listed = [this,
                                    cluster = std::move(cluster)](const Replies& replies) mutable {
                         take_cluster(std::move(cluster), replies.front().names);
                     };
                     context_.session.send_until_answered({get_children(paths::deletions)},
                                                          gate_.wrap(std::move(listed)));
                 }));
}

void ActiveController::drop_image() {
    topic_ids_ = topic_ids_of(*image());
    decider_.reset();
}

void ActiveController::reload() {
    drop_image();
    finish();
}

void ActiveController::take_cluster(StoredCluster cluster,
                                    const std::vector<std::string>& deletions) {
    metadata::ControllerOptions options = context_.options.controller;
    options.accepts_repetitions = true;
    options.is_zookeeper_mode = true;
    // Brokers are added after begin(), because their sessions are ZooKeeper's business.
    decider_.emplace(std::move(options), context_.configs.image());
    ignore(decider_->begin(context_.runtime.clock.now()), "it only has the time for arm_timer()");
    arm_timer();
    replay(records_of(cluster));
    trusted_ = std::move(cluster.trusted);
    doubted_.clear();  // the new image does not show which of them have gone
    replay_brokers(cluster.brokers);
    links_.drop_all();
    have_brokers_changed_ = true;
    unreadable_topics_ = std::move(cluster.unreadable_topics);
    for (const std::string& topic : unreadable_topics_) {
        log(trace::LogLevel::error,
            fmt::format("topic {} is ignored, because a znode at or below {} is not valid; restore "
                        "its data, then delete {}",
                        topic,
                        paths::topic(topic),
                        paths::controller));
    }
    has_producer_ids_ = cluster.next_producer_id.has_value();
    if (!has_producer_ids_) {
        log(trace::LogLevel::error,
            fmt::format("cannot allocate producer ids, because the znode {} is not valid; restore "
                        "its data, then delete {}",
                        paths::producer_ids,
                        paths::controller));
    }
    deleting_.clear();
    for (const std::string& name : deletions) {
        const metadata::Topic* const topic = image()->find_topic(name);
        if (topic != nullptr && context_.options.deletes_topics) deleting_.insert(topic->id);
    }
    Plan plan = new_plan();
    for (Request& repair : cluster.id_repairs) {
        if (bytes_of(repair) <= multi_bytes_max) plan.add_write({{std::move(repair)}, true});
    }
    // A broker that has registered after the state was written has restarted without a controller
    // noticing. It may have lost unsynced records, so it must leave the ISR; as leader it would
    // make the others truncate them. Its epoch and the time of that write are both zxids, so they
    // can be compared. The property `leader-candidate-complete` checks it.
    //
    // A write that was decided before the registration can land after it, and hides the restart.
    // The epochs that its writer has trusted reveal it. The scenarios `restart-before-late-write`
    // and `restart-before-fail-over` check it.
    settle_all(std::move(plan), [&](const metadata::PartitionRef& which, NodeId id) {
        const BrokerEpoch epoch = image()->find_broker(id)->epoch;
        const auto trusted = trusted_.find(id);
        return epoch.value() > cluster.written_at.at(which).value() ||
               (trusted != trusted_.end() && trusted->second.epoch != epoch);
    });
}

void ActiveController::settle_all(
    Plan plan, const std::function<bool(const metadata::PartitionRef&, NodeId)>& has_restarted) {
    image()->topics_by_id.for_each([&](const Uuid& id, const metadata::TopicPtr& topic) {
        if (deleting_.contains(id)) return;
        for (std::size_t at = 0; at < topic->partitions.size(); ++at) {
            const auto restarted = [&](NodeId broker) {
                return has_restarted({id, index_at(at)}, broker);
            };
            plan.settle(*topic, index_at(at), restarted, doubted_, emptied_);
        }
    });
    execute(std::move(plan));
}

// --------------------------------------------------------------------------------------- watches

void ActiveController::read(const std::string& path) {
    BrokerSession& session = context_.session;
    if (path == paths::brokers)
        return read_brokers(session,
                            gate_.wrap([this](const LiveBrokers& live) { take_brokers(live); }));
    std::vector<Request> requests;
    // getData sets no watch on a znode that does not exist.
    const bool is_request = path == paths::reassignments || path == paths::elections;
    if (is_request) requests.push_back(exists(path, Watch::yes));
    const bool is_list = path == paths::topics || path == paths::deletions;
    requests.push_back(is_list ? get_children(path, Watch::yes) : get_data(path, Watch::yes));
    session.send_until_answered(std::move(requests),
                                gate_.wrap([this, path, is_request](const Replies& replies) {
                                    if (is_request) return take_admin_request(path, replies.back());
                                    if (path == paths::topics)
                                        return take_topic_list(replies.back());
                                    if (path == paths::deletions)
                                        return take_deletions(replies.back());
                                    take_topic(path.substr(path.rfind('/') + 1), replies.back());
                                }));
}

void ActiveController::take_brokers(const LiveBrokers& live) {
    const std::set<NodeId> restarted = replay_brokers(live);
    if (!have_brokers_changed_) return finish();
    settle_all(new_plan(),
               [&](const metadata::PartitionRef&, NodeId id) { return restarted.contains(id); });
}

// Returns the brokers that were live before with another epoch. Such a broker has restarted between
// two reads of the list. It never seemed to be gone, but may have lost unsynced records, so it must
// leave its ISRs.
std::set<NodeId> ActiveController::replay_brokers(const LiveBrokers& live) {
    std::erase_if(shutting_down_, [&](const auto& one) {
        return !live.contains(one.first) || live.at(one.first).epoch != one.second;
    });
    emptied_.clear();
    live_.clear();
    std::vector<metadata::Record> records;
    image()->brokers.for_each([&](NodeId id, const metadata::BrokerPtr& broker) {
        if (live.contains(id)) return;
        log(trace::LogLevel::info, fmt::format("broker {} is gone: its session has ended", id));
        records.emplace_back(protocol::UnregisterBrokerRecord{id, broker->epoch});
        doubted_.erase(id);
    });
    std::set<NodeId> restarted;
    for (const auto& [id, broker] : live) {
        live_[id] = {broker.epoch, broker.log_directories};
        const metadata::Broker* const before = image()->find_broker(id);
        if (before != nullptr && before->epoch == broker.epoch) continue;
        if (before != nullptr) restarted.insert(id);
        // Kafka's brokers say nothing about their last shutdown, and are trusted as by Kafka.
        const auto known = trusted_.find(id);
        const BrokerEpoch needed = known == trusted_.end() ? BrokerEpoch(0) : known->second.epoch;
        doubted_.erase(id);
        if (broker.previous_epoch && *broker.previous_epoch < needed) doubted_.insert(id);
        if (known != trusted_.end() && has_lost_directories(known->second, broker)) {
            emptied_.insert(id);
            log(trace::LogLevel::warning,
                fmt::format(
                    "broker {} has returned with an empty directory; a partition that has lost "
                    "all its replicas in this way waits for: glasslog elect TOPIC --unclean",
                    id));
        }
        protocol::RegisterBrokerRecord record = registration_of(broker);
        record.in_controlled_shutdown = shutting_down_.contains(id);
        records.emplace_back(std::move(record));
    }
    have_brokers_changed_ = !records.empty();
    replay(records);
    return restarted;
}

// Kafka's brokers write the znodes of topics that they create automatically, and so do old tools.
void ActiveController::take_topic_list(const Reply& listed) {
    const bool has_news = std::ranges::any_of(listed.names, [&](const std::string& name) {
        return image()->find_topic(name) == nullptr && !unreadable_topics_.contains(name);
    });
    has_news ? reload() : finish();
}

void ActiveController::take_topic(const std::string& name, const Reply& znode) {
    const metadata::Topic* const known = image()->find_topic(name);
    const std::optional<metadata::Topic> stored = parse_topic(name, znode);
    const bool is_same = known != nullptr && stored ? topic_text(*known) == topic_text(*stored)
                                                    : known == nullptr && !stored;
    is_same ? finish() : reload();
}

// Unlike Kafka, this removes the znode of a reassignment when it begins. If a tool has written it
// again, the removal fails, and the controller reads the new content.
void ActiveController::take_admin_request(const std::string& path, const Reply& znode) {
    if (znode.error != Error::ok) return finish();
    const metadata::Decision decision =
        decider_->handle(admin_request(path, znode.data), {}, moment());
    Plan plan = new_plan();
    plan.add_decision(decision.records, AskedBy::other, context_.configs);
    if (is_oversized(Plan(plan).take_writes())) {
        log(trace::LogLevel::error,
            fmt::format(
                "{} is ignored, because the znode of a topic would exceed ZooKeeper's limit "
                "of 1 MB; move fewer partitions at a time",
                path));
        return finish();
    }
    plan.add_write({{remove(path, znode.stat.version)}, true});
    execute(std::move(plan));
}

// -------------------------------------------------------------------------------------- deletion

void ActiveController::take_deletions(const Reply& listed) {
    Plan plan = new_plan();
    PartitionChanges changes;
    for (const std::string& name : listed.names) {
        const metadata::Topic* const topic = image()->find_topic(name);
        if (topic != nullptr && context_.options.deletes_topics) {
            begin_deletion(topic->id, changes);
        } else {
            plan.add_write({{remove(paths::deletion(name))}, true});
        }
    }
    if (!changes.empty()) links_.announce(*image(), changes, deleting_);
    execute(std::move(plan));
}

void ActiveController::begin_deletion(const Uuid& topic, PartitionChanges& changes) {
    if (!deleting_.insert(topic).second) return;
    for (std::size_t at = 0; at < image()->find_topic(topic)->partitions.size(); ++at)
        changes.try_emplace({topic, index_at(at)});
}

// Removes the znodes of the topics that all replicas have deleted. False if there is no such topic.
bool ActiveController::complete_deletions() {
    std::vector<Uuid> deleted;
    std::vector<std::string> roots;
    for (const Uuid& id : deleting_) {
        const metadata::Topic& topic = *image()->find_topic(id);
        if (!is_deleted_everywhere(topic)) continue;
        deleted.push_back(id);
        // They are removed in reverse order, so the next controller can complete the removal.
        roots.push_back(paths::deletion(topic.name));
        roots.push_back(paths::topic(topic.name));
        roots.push_back(config_path(topic_entity(topic.name)));
    }
    if (deleted.empty()) return false;
    auto listed = [this, deleted](std::vector<std::string> znodes) {
        Plan plan = new_plan();
        for (auto path = znodes.rbegin(); path != znodes.rend(); ++path)
            plan.add_write({{remove(*path)}, true});
        for (const Uuid& id : deleted) {
            CHECK(is_deleted_everywhere(*image()->find_topic(id)), "no log outlives its znodes");
            plan.remove_topic(id);
            deleting_.erase(id);
            links_.end_deletion(id);
        }
        execute(std::move(plan));
    };
    list_subtrees(context_.session, std::move(roots), gate_.wrap(std::move(listed)));
    return true;
}

// The znodes of a topic stay until every replica has confirmed the deletion of its log, also one
// that is down. Suppose that they were removed while B is down. No later controller would know of
// the topic, so B would keep the old log for ever, under a name that a new topic can take.
// complete_deletions() asserts it when it removes them.
bool ActiveController::is_deleted_everywhere(const metadata::Topic& topic) const {
    return std::ranges::all_of(topic.partitions, [&](const metadata::PartitionState& partition) {
        return std::ranges::all_of(partition.replicas, [&](NodeId replica) {
            return links_.has_deleted(replica, topic.id);
        });
    });
}

}  // namespace glasslog::zookeeper::kafka

#include "core/zookeeper_mode/plan.hpp"

#include "core/base/check.hpp"
#include "core/config/defaults.hpp"
#include "core/config/settings/topics.hpp"
#include "core/metadata/image/directories.hpp"
#include "core/metadata/image/image_delta.hpp"
#include "core/metadata/image/node_sets.hpp"
#include "core/zookeeper_mode/acl_znodes.hpp"
#include "core/zookeeper_mode/znodes.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::zookeeper::kafka {
namespace {

using metadata::contains;
using metadata::PartitionRef;
using metadata::PartitionState;

// For "users/alice/clients/shop": "users/alice" and "users/alice/clients".
std::vector<std::string> parents_of(const std::string& entity) {
    std::vector<std::string> parents;
    if (is_acl_entity(entity)) return parents;  // they exist since the start
    std::size_t end = entity.find('/');
    while (end != std::string::npos && (end = entity.find('/', end + 1)) != std::string::npos)
        parents.push_back(entity.substr(0, end));
    return parents;
}

bool has_same_assignment(const PartitionState& one, const PartitionState& other) {
    return one.replicas == other.replicas && one.adding_replicas == other.adding_replicas &&
           one.removing_replicas == other.removing_replicas;
}

bool has_only_emptied(const PartitionState& state) {
    return std::ranges::count(state.directories, emptied_directory) == std::ssize(state.replicas);
}

// Under a leader, a member of the ISR has all committed records.
void unmark_in_sync(PartitionState& state) {
    for (std::size_t at = 0; at < state.directories.size() && state.leader != no_node; ++at) {
        if (state.directories[at] == emptied_directory && contains(state.isr, state.replicas[at]))
            state.directories[at] = metadata::migrating_directory;
    }
}

}  // namespace

std::size_t bytes_of(const Request& part) {
    constexpr std::size_t header_and_acl_bytes = 64;
    return header_and_acl_bytes + part.path.size() + (part.data ? part.data->size() : 0);
}

bool is_oversized(const std::vector<Write>& writes) {
    return std::ranges::any_of(writes, [](const Write& write) {
        return std::ranges::any_of(write.parts, [](const Request& part) {
            return bytes_of(part) > multi_bytes_max;
        });
    });
}

protocol::PartitionRecord partition_record(const PartitionRef& which, const PartitionState& state) {
    protocol::PartitionRecord record;
    record.topic_id = which.topic;
    record.partition_id = which.index;
    record.replicas = state.replicas;
    record.isr = state.isr;
    // These two mark withdrawn and emptied replicas, and a last member that is in doubt.
    record.directories = state.directories;
    if (!state.last_known_elr.empty()) record.last_known_elr = state.last_known_elr;
    record.adding_replicas = state.adding_replicas;
    record.removing_replicas = state.removing_replicas;
    record.leader = state.leader;
    record.leader_recovery_state = state.leader_recovery_state;
    record.leader_epoch = state.leader_epoch;
    record.partition_epoch = state.partition_epoch;
    return record;
}

ConfigWatch::Entities entities_of(const std::vector<metadata::Record>& records,
                                  const metadata::Image& image) {
    ConfigWatch::Entities entities;
    for (const metadata::Record& record : records) {
        if (const auto* const topic = std::get_if<protocol::TopicRecord>(&record))
            entities.insert(topic_entity(topic->name));
        const std::optional<ConfigEdit> edit = edit_of(record, image);
        if (!edit) continue;
        entities.insert(edit->entity);
        for (std::string& parent : parents_of(edit->entity))
            entities.insert(std::move(parent));
    }
    return entities;
}

Plan::Plan(const metadata::Image& image, const ModeOptions& options, std::int32_t controller_epoch)
    : image_(image), options_(options), controller_epoch_(controller_epoch) {}

// ------------------------------------------------------------------------------------- decisions

void Plan::add_decision(const std::vector<metadata::Record>& records,
                        AskedBy asker,
                        const ConfigWatch& configs) {
    std::map<std::string, std::vector<ConfigEdit>> edits;
    for (const metadata::Record& record : records) {
        if (const auto edit = edit_of(record, image_)) {
            edits[edit->entity].push_back(*edit);
        } else {
            add_record(record, asker);
        }
    }
    for (const std::string& entity : created_)
        edits.try_emplace(entity);
    for (const auto& [entity, of_entity] : edits)
        add_config(entity, of_entity, configs);
}

// Other types of records belong to KRaft: registrations, features, eligible leader replicas.
void Plan::add_record(const metadata::Record& record, AskedBy asker) {
    if (const auto* const topic = std::get_if<protocol::TopicRecord>(&record)) {
        Edited& edited = edited_[topic->topic_id];
        edited.topic = {topic->name, topic->topic_id, {}};
        edited.is_new = true;
        created_.insert(topic_entity(topic->name));
        records_.push_back(record);
    } else if (const auto* const partition = std::get_if<protocol::PartitionRecord>(&record)) {
        add_partition(*partition);
    } else if (const auto* const change = std::get_if<protocol::PartitionChangeRecord>(&record)) {
        add_change(*change, asker);
    } else if (const auto* const removal = std::get_if<protocol::RemoveTopicRecord>(&record)) {
        const std::string& name = image_.find_topic(removal->topic_id)->name;
        others_.push_back({{create(paths::deletion(name), std::nullopt)}, true});
        deletions_.push_back(removal->topic_id);
    } else if (const auto* const block = std::get_if<protocol::ProducerIdsRecord>(&record)) {
        const std::string text = producer_ids_text(block->broker_id, block->next_producer_id);
        others_.push_back({{set_data(paths::producer_ids, text)}});
        records_.push_back(record);
    }
}

// A new topic replaces the settings that an earlier one with its name has left, or an old, short
// retention would delete its records. It needs no notification.
void Plan::add_config(const std::string& entity,
                      const std::vector<ConfigEdit>& edits,
                      const ConfigWatch& configs) {
    const bool is_new_topic = created_.contains(entity);
    const ConfigWatch::Stored* const stored = configs.find(entity);
    metadata::ConfigValues values;
    if (stored != nullptr && !is_new_topic) values = stored->values;
    for (const ConfigEdit& edit : edits) {
        values.erase(edit.key);
        if (edit.value) values.emplace(edit.key, *edit.value);
    }
    Write write;
    for (const std::string& parent : parents_of(entity)) {
        if (configs.find(parent) == nullptr && entities_.insert(parent).second)
            write.parts.push_back(create(config_path(parent), std::nullopt));
    }
    const std::string path = config_path(entity);
    const bool is_acl = is_acl_entity(entity);
    const std::string text = is_acl ? acl_text(values) : config_text(values);
    write.parts.push_back(stored == nullptr          ? create(path, text)
                          : is_acl && values.empty() ? remove(path, stored->version)
                                                     : set_data(path, text, stored->version));
    if (!is_new_topic)
        write.parts.push_back(is_acl ? acl_notification(entity) : change_notification(entity));
    entities_.insert(entity);
    others_.push_back(std::move(write));
}

void Plan::add_partition(const protocol::PartitionRecord& record) {
    Edited& edited = edit(record.topic_id);
    const std::string& name = edited.topic.name;
    CHECK(record.partition_id == index_at(edited.topic.partitions.size()),
          "partitions come in order");
    PartitionState& state = edited.topic.partitions.emplace_back();
    state.replicas = record.replicas;
    state.isr = record.isr;
    state.leader = record.leader;
    state.leader_epoch = record.leader_epoch;
    edited.is_reassigned = true;
    edited.parts.push_back(create(paths::partition(name, record.partition_id), std::nullopt));
    edited.parts.push_back(
        create(paths::state(name, record.partition_id), state_text(state, controller_epoch_)));
    changes_[{record.topic_id, record.partition_id}] = {true, true, {}, {}};
}

// The end of a reassignment takes several writes, as in Kafka: the new replica joins the ISR, the
// leader gets a new epoch, and each old replica leaves.
void Plan::add_change(const protocol::PartitionChangeRecord& change, AskedBy asker) {
    const PartitionRef which{change.topic_id, change.partition_id};
    const PartitionState before = current(which);
    PartitionState after = before;
    metadata::apply_change(after, change);
    after.leader_epoch = before.leader_epoch;
    const bool is_reassigned = !has_same_assignment(before, after);
    if (asker == AskedBy::leader && !is_reassigned && after.leader == before.leader)
        return write_state(which, std::move(after));
    const std::vector<NodeId> removed = metadata::without(before.replicas, after.replicas);
    std::vector<NodeId> leaving = before.isr;
    std::erase_if(leaving, [&](NodeId id) { return !contains(removed, id); });
    if (after.leader_recovery_state != metadata::leader_recovered) leaving.clear();
    after.isr.insert(after.isr.begin(), leaving.begin(), leaving.end());
    if (asker == AskedBy::leader && contains(after.isr, before.leader)) {
        PartitionState grown = before;
        grown.isr = after.isr;
        write_state(which, std::move(grown));
    }
    write_next_epoch(which, std::move(after));
    for (const NodeId id : leaving)
        take_out(which, id);
    edit(which.topic).is_reassigned |= is_reassigned;
    changes_[which].removed = removed;
}

// --------------------------------------------------------------------------------------- brokers

void Plan::settle(const metadata::Topic& topic,
                  PartitionIndex index,
                  const HasRestarted& restarted,
                  const std::set<NodeId>& doubted,
                  const std::set<NodeId>& emptied) {
    const PartitionRef which{topic.id, index};
    const PartitionState& before = *topic.find(index);
    if (before.leader_epoch == no_leader_epoch) return initialize(topic, index);
    // Restarted brokers leave like dead ones, because they may have lost unsynced records. The last
    // member stays in the ISR, so the order matters. A broker that has kept its records stays
    // in preference to another live one, and that to a dead one, so that the partition gets a
    // leader soon; among equals the leader stays, whose log was the longest.
    std::vector<std::tuple<bool, bool, bool, NodeId>> leaving;
    for (const NodeId id : before.isr) {
        const bool is_live = image_.find_broker(id) != nullptr;
        if (!is_live || restarted(id))
            leaving.emplace_back(is_live && !doubted.contains(id),
                                 is_live,
                                 id == before.leader,
                                 id);
    }
    std::ranges::sort(leaving);
    for (const auto& one : leaving)
        take_out(which, std::get<NodeId>(one));
    forget_withdrawals(which, restarted);
    note_emptied(which, emptied);
    PartitionState state = current(which);
    // Suppose that the last member has lost power. If it were elected, the others would remove the
    // records that it has lost. The scenario `unnoticed-power-loss` checks it.
    if (state.leader == no_node && state.isr.size() == 1 && state.last_known_elr.empty() &&
        doubted.contains(state.isr.front()) && metadata::can_compare_logs(image_, state) &&
        options_.controller.rules.recovery == metadata::RecoveryRule::most_complete_log &&
        (before.isr.size() == 1 || restarted(state.isr.front()))) {
        state.last_known_elr = state.isr;
        write_next_epoch(which, state);
        state = current(which);
    }
    // The completion of a reassignment may have been interrupted.
    const bool may_complete =
        metadata::is_reassigning(state) && metadata::is_active(image_, state.leader);
    if (state.leader != no_node && !may_complete) return;
    const metadata::ConfigLayers layers{image_, options_.controller.file, no_node};
    const bool is_unclean =
        metadata::topic_value(layers, topic.name, settings::unclean_leader_election_enable);
    const auto kind = is_unclean ? metadata::ElectionKind::unclean : metadata::ElectionKind::online;
    metadata::ChangeScope how = scope(kind);
    how.awaits_logs = true;
    if (const auto change = metadata::change_partition(which, state, {}, how))
        add_change(*change, AskedBy::other);
}

// If all replicas are empty, a leader would give the offsets of the lost records to others, and
// groups would skip these. The brokers return one by one, perhaps under several controllers, so the
// state's znode lists them. An empty ISR then keeps every controller from electing one.
void Plan::note_emptied(const PartitionRef& which, const std::set<NodeId>& emptied) {
    if (!config::has_safe_defaults(options_.controller.file)) return;
    PartitionState next = current(which);
    for (const NodeId id : emptied) {
        if (next.leader == no_node || !contains(next.isr, id)) mark_emptied(next, id);
    }
    if (next.leader == no_node && has_only_emptied(next)) {
        next.isr.clear();
        next.last_known_elr.clear();
    }
    if (next != current(which)) write_next_epoch(which, std::move(next));
}

// The next process of a broker knows nothing of a withdrawal, so it would never end it.
void Plan::forget_withdrawals(const PartitionRef& which, const HasRestarted& restarted) {
    PartitionState next = current(which);
    for (std::size_t at = 0; at < next.directories.size(); ++at) {
        const NodeId id = next.replicas[at];
        if (next.directories[at] == metadata::lost_directory &&
            (image_.find_broker(id) == nullptr || restarted(id)))
            next.directories[at] = metadata::migrating_directory;
    }
    if (next != current(which)) write_next_epoch(which, std::move(next));
}

// The partition was added by a tool or by another broker, or a controller failed while adding it.
void Plan::initialize(const metadata::Topic& topic, PartitionIndex index) {
    Edited& edited = edit(topic.id);
    PartitionState& state = edited.topic.partitions[static_cast<std::size_t>(index.value())];
    state.isr = state.replicas;
    std::erase_if(state.isr, [&](NodeId id) { return !metadata::is_active(image_, id); });
    state.leader = state.isr.empty() ? no_node : state.isr.front();
    if (state.isr.empty()) state.isr = state.replicas;  // all are equally empty
    state.leader_epoch = LeaderEpoch(0);
    if (index == PartitionIndex(0))
        others_.push_back({{create(paths::partitions(topic.name), std::nullopt)}, true});
    others_.push_back({{create(paths::partition(topic.name, index), std::nullopt)}, true});
    edited.parts.push_back(
        create(paths::state(topic.name, index), state_text(state, controller_epoch_)));
    changes_[{topic.id, index}] = {true, true, {}, {}};
}

bool Plan::hand_over(const metadata::Topic& topic, PartitionIndex index, NodeId broker) {
    const PartitionRef which{topic.id, index};
    const PartitionState& before = *topic.find(index);
    if (before.leader != broker) {
        if (before.leader == no_node || !contains(before.replicas, broker)) return true;
        changes_[which].stopped = {broker};
        if (contains(before.isr, broker)) take_out(which, broker);
        return true;
    }
    const metadata::PartitionTarget target{.isr = metadata::without(before.isr, {broker})};
    const auto change =
        metadata::change_partition(which, before, target, scope(metadata::ElectionKind::online));
    if (!change || change->leader.value() < 0) return false;
    add_change(*change, AskedBy::other);
    return true;
}

void Plan::take_out(const PartitionRef& which, NodeId broker) {
    PartitionState next = current(which);
    if (next.leader == broker) next.leader = no_node;
    // The last member stays, because it alone is known to have all committed records. With an empty
    // ISR, the controller would not know whose return to wait for, and only an unclean election
    // could give the partition a leader. write_state() asserts it.
    if (next.isr.size() > 1) std::erase(next.isr, broker);
    if (next != current(which)) write_next_epoch(which, std::move(next));
}

void Plan::remove_topic(const Uuid& topic) {
    records_.emplace_back(protocol::RemoveTopicRecord{topic});
}

// ---------------------------------------------------------------------------------------- writes

// The partition epoch is the version of the znode, so the write is a compare-and-set. If the state
// has changed since it was read, as when one of Kafka's controllers or a tool has written it, the
// write fails instead of restoring an ISR with replicas that have fallen behind. The property
// `partition-epoch-cas` checks it.
void Plan::write_state(const PartitionRef& which, PartitionState next) {
    Edited& edited = edit(which.topic);
    PartitionState& state = edited.topic.partitions[static_cast<std::size_t>(which.index.value())];
    CHECK(next.leader == state.leader || next.leader_epoch != state.leader_epoch,
          "a new leader gets a new leader epoch");
    CHECK(!next.isr.empty() || state.isr.empty() || has_only_emptied(next),
          "the last member stays in the ISR, unless all replicas have lost their disks");
    unmark_in_sync(next);
    edited.parts.push_back(set_data(paths::state(edited.topic.name, which.index),
                                    state_text(next, controller_epoch_),
                                    state.partition_epoch));
    next.partition_epoch = state.partition_epoch + 1;
    changes_[which].has_new_leader_epoch |= next.leader_epoch != state.leader_epoch;
    state = std::move(next);
}

// Within a leader epoch, Kafka's leaders take no change from a controller that they have not asked
// for. Without a new epoch, the leader would keep the old ISR and the old version of the znode.
// Commits would wait for a dead follower, and each request to remove it would be refused as
// outdated.
void Plan::write_next_epoch(const PartitionRef& which, PartitionState next) {
    next.leader_epoch = current(which).leader_epoch + 1;
    write_state(which, std::move(next));
}

std::vector<Write> Plan::take_writes() {
    std::vector<Write> writes = std::move(others_);
    for (auto& [id, edited] : edited_) {
        const metadata::Topic& topic = edited.topic;
        std::vector<Request>& parts = edited.parts;
        if (edited.is_new) {
            parts.insert(parts.begin(),
                         {create(paths::topic(topic.name), topic_text(topic)),
                          create(paths::partitions(topic.name), std::nullopt)});
        } else if (edited.is_reassigned) {
            // If the parts need several transactions, each prefix must be a valid state: a
            // partition is listed before it has a state, and a replica is listed until it has left
            // the ISR.
            const bool has_grown =
                topic.partitions.size() > image_.find_topic(id)->partitions.size();
            parts.insert(has_grown ? parts.begin() : parts.end(),
                         set_data(paths::topic(topic.name), topic_text(topic)));
        }
        writes.push_back({std::move(parts)});
    }
    for (const auto& [which, change] : changes_)
        records_.emplace_back(partition_record(which, current(which)));
    return writes;
}

metadata::ChangeScope Plan::scope(metadata::ElectionKind kind) const {
    return {.image = image_, .rules = options_.controller.rules, .election = kind, .presence = {}};
}

const PartitionState& Plan::current(const PartitionRef& which) const {
    const auto edited = edited_.find(which.topic);
    if (edited != edited_.end()) return *edited->second.topic.find(which.index);
    return *image_.find_partition(which.topic, which.index);
}

Plan::Edited& Plan::edit(const Uuid& topic) {
    const auto [at, is_added] = edited_.try_emplace(topic);
    if (is_added) at->second.topic = *image_.find_topic(topic);
    return at->second;
}

}  // namespace glasslog::zookeeper::kafka

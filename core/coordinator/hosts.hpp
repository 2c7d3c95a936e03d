#pragma once

// Hosts: the coordinators of one kind on one reactor. It keeps a Host (host.hpp) for each partition
// of their topic that the metadata assigns to this reactor as its leader, and routes requests.

#include "core/base/clear_in_order.hpp"
#include "core/base/unique_function.hpp"
#include "core/metadata/image/image.hpp"
#include "core/replication/requests.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"
#include "core/shard/leader_log.hpp"

#include <map>
#include <memory>
#include <utility>

namespace glasslog::coordinator {

template <typename Machine>
class Host;

// True if the simulator forces the rare path `busy-coordinator`.
bool is_forced_busy(const runtime::Runtime& runtime);

// AnyHost is a Host<Machine>, or derives from one.
template <typename AnyHost>
class Hosts {
public:
    using Make = UniqueFunction<std::unique_ptr<AnyHost>(const replication::PartitionId&)>;

    Hosts(const runtime::Runtime& runtime, NodeId node, Make make)
        : runtime_(runtime), node_(node), make_(std::move(make)) {}

    ~Hosts() { clear_in_order(hosts_); }

    // Creates the hosts of the partitions that this reactor has begun to lead. The hosts of those
    // that it no longer leads refuse their waiting requests, and are destroyed.
    void apply(const metadata::Image& before, const metadata::Image& after) {
        const metadata::Topic* const topic = after.find_topic(AnyHost::Machine::topic);
        if (topic != before.find_topic(AnyHost::Machine::topic) && !is_stopped_) update(topic);
    }

    // Destroys all hosts, and creates no further ones.
    void stop() {
        is_stopped_ = true;
        update(nullptr);
    }

    // Returns the host of a partition if it accepts a request now, or else why it does not.
    // `while_opening` is the reason from when the metadata names this leader until its log is open.
    Expected<AnyHost*, shard::Refusal> route(
        PartitionIndex partition, shard::Refusal while_opening = shard::Refusal::loading) const {
        AnyHost* const host = find(partition);
        if (host == nullptr || host->is_outdated()) return Unexpected{shard::Refusal::not_leader};
        if (host->shard().epoch() == no_leader_epoch) return Unexpected{while_opening};
        if (const auto why = host->shard().refusal()) return Unexpected{*why};
        if (is_forced_busy(runtime_)) return Unexpected{shard::Refusal::overloaded};
        return host;
    }

    // Calls `done` in a later task. This is not left to the shard, because its host may be
    // destroyed before that task, and the request would never be answered.
    void answer(auto response, auto done) {
        runtime_.executor.post(
            gate_.wrap([done = std::move(done), response = std::move(response)]() mutable {
                done(std::move(response));
            }));
    }

    void refuse(const auto& request, shard::Refusal why, auto done) {
        answer(AnyHost::Machine::refuse(request, why), std::move(done));
    }

    // Returns nullptr if the partition has no host here.
    AnyHost* find(PartitionIndex partition) const {
        const auto found = hosts_.find(partition);
        return found == hosts_.end() ? nullptr : found->second.get();
    }

    // Returns nullptr unless the partition has a host here whose machine is loaded.
    AnyHost* find_active(PartitionIndex partition) const {
        AnyHost* const host = find(partition);
        return host != nullptr && host->shard().is_active() ? host : nullptr;
    }

    // Calls `visit` for each host whose machine is loaded, in the order of the partitions.
    void for_each_active(auto visit) const {
        for (const auto& [index, host] : hosts_) {
            if (host->shard().is_active()) visit(*host);
        }
    }

    bool is_empty() const { return hosts_.empty(); }

private:
    void update(const metadata::Topic* topic) {
        auto former = std::exchange(hosts_, {});
        for (std::size_t i = 0; topic != nullptr && i < topic->partitions.size(); ++i) {
            const PartitionIndex index(static_cast<std::int32_t>(i));
            const replication::PartitionId id{topic->id, index};
            if (topic->partitions[i].leader != node_) continue;
            if (replication::reactor_of(id, runtime_.reactor_count) != runtime_.reactor) continue;
            // A topic that was deleted and created again has another id, and needs a new host.
            if (former.contains(index) && former.at(index)->id() == id) {
                hosts_.insert(former.extract(index));
            } else {
                hosts_[index] = make_(id);
            }
        }
        for (const auto& [index, host] : former)
            host->on_resigned(host->shard().epoch());
    }

    runtime::Runtime runtime_;
    NodeId node_;
    Make make_;
    std::map<PartitionIndex, std::unique_ptr<AnyHost>> hosts_;
    bool is_stopped_ = false;
    runtime::Gate gate_;
};

}  // namespace glasslog::coordinator

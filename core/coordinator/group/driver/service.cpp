#include "core/coordinator/group/driver/service.hpp"

#include "core/coordinator/group/driver/group_shard.hpp"
#include "core/coordinator/group/machine/log_format.hpp"
#include "core/coordinator/log_loader.hpp"
#include "core/replication/partition/partition.hpp"
#include "core/replication/replica_manager.hpp"

#include <algorithm>
#include <bit>

namespace glasslog::coordinator {
namespace {

// Responses that copy the state of groups.
constexpr std::int64_t small_copy_bytes_max = 8 << 10;
constexpr std::int64_t copied_bytes_max = 64 << 20;

std::int64_t listed_bytes(const State& state) {
    std::int64_t bytes = 0;
    for (const auto& [id, group] : state.groups)
        bytes += row_bytes / 2 + std::ssize(id) + std::ssize(group.classic.protocol_type);
    return bytes;
}

// An estimate of what the response copies, for the requests that only read.
std::int64_t bytes_to_copy(const State& state, const Request& request, const Options& options) {
    if (std::holds_alternative<ListGroups>(request.body)) return listed_bytes(state);
    const auto* fetch = std::get_if<protocol::OffsetFetchRequest::Group>(&request.body);
    const bool reads = fetch != nullptr ||
                       std::holds_alternative<DescribeClassicGroup>(request.body) ||
                       std::holds_alternative<DescribeConsumerGroup>(request.body) ||
                       std::holds_alternative<DescribeShareGroup>(request.body) ||
                       std::holds_alternative<DescribeStreamsGroup>(request.body) ||
                       std::holds_alternative<ListSharePartitions>(request.body);
    if (!reads || !state.groups.contains(request.group)) return 0;
    const std::int64_t whole = state.groups.at(request.group).memory_bytes();
    if (fetch == nullptr || !fetch->topics) return whole;
    std::int64_t count = 0;
    for (const auto& topic : *fetch->topics)
        count += std::ssize(topic.partition_indexes);
    return std::min(whole, count * options.offsets.metadata_bytes_max);
}

// What the partition has against the producer of a transactional commit, or of a marker.
WireError producer_error(const replication::State& partition, const Request& request) {
    const auto error_of = [](const log::Verdict& verdict) {
        return std::holds_alternative<WireError>(verdict) ? std::get<WireError>(verdict)
                                                          : WireError::none;
    };
    if (const auto* marker = std::get_if<CompleteOffsets>(&request.body)) {
        const log::BatchFacts facts{.producer_id = marker->producer_id,
                                    .producer_epoch = marker->producer_epoch,
                                    .is_control = true,
                                    .marker = marker->end};
        return error_of(partition.producers.check(facts, marker->writer));
    }
    const auto* commit = std::get_if<CommitInTransaction>(&request.body);
    if (commit == nullptr) return WireError::none;
    const log::BatchFacts facts{.producer_id = commit->producer_id,
                                .producer_epoch = commit->producer_epoch};
    const WireError error = error_of(partition.producers.check(facts, log::Writer::coordinator));
    if (error != WireError::none) return error;
    return replication::guard_error(partition, facts, replication::Guard(commit->guard));
}

// Removes the first character from UTF-8 text. A malformed one is U+FFFD.
char32_t take_character(std::string_view& text) {
    const auto first = static_cast<std::uint8_t>(text.front());
    text.remove_prefix(1);
    const int length = std::countl_one(first);
    if (length == 0) return first;
    if (length == 1 || length > 4) return 0xFFFD;
    char32_t character = first & (0x7FU >> length);
    for (int i = 1; i < length; ++i) {
        if (text.empty() || (text.front() & 0xC0) != 0x80) return 0xFFFD;
        character = character << 6 | (static_cast<std::uint8_t>(text.front()) & 0x3FU);
        text.remove_prefix(1);
    }
    return character;
}

}  // namespace

PartitionIndex partition_of(std::string_view group, std::size_t partition_count) {
    std::uint32_t hash = 0;
    while (!group.empty()) {
        char32_t unit = take_character(group);
        if (unit > 0xFFFF) {  // two units in UTF-16
            hash = 31 * hash + 0xD800 + ((unit - 0x10000) >> 10);
            unit = 0xDC00 + (unit & 0x3FF);
        }
        hash = 31 * hash + unit;
    }
    // The absolute value of the int32; that of INT32_MIN counts as 0.
    const std::uint32_t magnitude = (hash >> 31 == 0 ? hash : 0 - hash) & 0x7FFF'FFFF;
    return PartitionIndex(static_cast<std::int32_t>(magnitude % partition_count));
}

// One partition of __consumer_offsets, while the metadata names this broker as its leader.
class Service::Host final : public replication::ShardLogListener {
public:
    Host(Surroundings& surroundings,
         replication::ReplicaManager& replicas,
         const replication::PartitionId& id)
        : surroundings_(surroundings),
          replicas_(replicas),
          id_(id),
          log_(replicas.shard_log(id, this)),
          shard_(surroundings.runtime.clock,
                 surroundings.runtime.executor,
                 *log_,
                 {.waiting_requests_max = 100'000,
                  .commit_timeout = surroundings.options.offsets.commit_timeout}) {}

    ~Host() override { replicas_.shard_log(id_, nullptr); }

    void on_leader(LeaderEpoch epoch) override {
        shard_.begin_load(epoch);
        loaded_ = {};
        loader_.emplace(
            surroundings_.runtime,
            LogLoader::Source{replicas_, *log_, offsets_topic, id_, shard_.epoch()},
            [this](const protocol::BatchView& batch) { return loaded_.add(batch); },
            [this] {
                shard_.finish_load(
                    shard_.epoch(),
                    GroupShard(surroundings_, std::exchange(loaded_, {}).take_groups()));
            });
    }

    void on_resigned(LeaderEpoch epoch) override {
        loader_.reset();
        loaded_ = {};
        shard_.unload(epoch);
    }

    void on_committed(Offset end) override { shard_.commit(end); }

    void on_topics_deleted() {
        if (!shard_.is_active()) return;
        shard_.machine()->coordinator().on_topics_deleted(surroundings_.runtime.clock.now());
        shard_.wake_now();
    }

    const replication::PartitionId& id() const { return id_; }

    // Only while the shard is active.
    const State& state() { return shard_.machine()->coordinator().state(); }

    shard::Shard<GroupShard>& shard() { return shard_; }

private:
    Surroundings& surroundings_;
    replication::ReplicaManager& replicas_;
    replication::PartitionId id_;
    std::unique_ptr<replication::ShardLog> log_;
    shard::Shard<GroupShard> shard_;
    LogReplay loaded_;
    std::optional<LogLoader> loader_;
};

Service::Service(const runtime::Runtime& runtime,
                 NodeId node,
                 replication::ReplicaManager& replicas,
                 Options options)
    : node_(node),
      replicas_(replicas),
      surroundings_(std::make_unique<Surroundings>(
          Surroundings{runtime, std::move(options), std::make_shared<const metadata::Image>()})) {}

Service::~Service() = default;

void Service::apply(metadata::ImagePtr image) {
    const metadata::ImagePtr before = std::exchange(surroundings_->image, image);
    const metadata::Topic* topic = image->find_topic(offsets_topic);
    if (topic != before->find_topic(offsets_topic) && !is_stopped_) update_hosts(topic);
    if (hosts_.empty()) return;
    bool has_deletions = false;
    decltype(image->topics_by_id)::for_each_change(
        before->topics_by_id,
        image->topics_by_id,
        [&](const Uuid&, const metadata::TopicPtr* was, const metadata::TopicPtr* is) {
            has_deletions = has_deletions || is == nullptr;
            if (was == nullptr || is == nullptr ||
                (*was)->partitions.size() != (*is)->partitions.size())
                ++surroundings_->topics_version;
        });
    if (!has_deletions) return;
    for (const auto& [index, host] : hosts_)
        host->on_topics_deleted();
}

void Service::update_hosts(const metadata::Topic* topic) {
    const auto make = [this](replication::PartitionId id) {
        return std::make_unique<Host>(*surroundings_, replicas_, id);
    };
    coordinator::update_hosts(hosts_, topic, node_, surroundings_->runtime, make);
}

// A shard refuses in a later task, in which its host may no longer exist.
void Service::ask(PartitionIndex partition, Request request, UniqueFunction<void(Response)> done) {
    const auto host = hosts_.find(partition);
    auto why = host == hosts_.end() ? shard::Refusal::not_leader : host->second->shard().refusal();
    const std::int64_t bytes =
        why ? 0 : bytes_to_copy(host->second->state(), request, surroundings_->options);
    if (bytes > small_copy_bytes_max && copied_bytes_ > copied_bytes_max)
        why = shard::Refusal::overloaded;
    const WireError error =
        why ? WireError::none : producer_error(*replicas_.find(host->second->id()), request);
    if (!why && error == WireError::none) {
        surroundings_->is_full = memory_bytes() / 4 >= surroundings_->options.memory_bytes_max;
        copied_bytes_ += bytes;
        auto release = [this, bytes, done = std::move(done)](Response response) mutable {
            copied_bytes_ -= bytes;
            done(std::move(response));
        };
        return host->second->shard().ask(std::move(request), std::move(release));
    }
    if (host != hosts_.end() && host->second->shard().epoch() == no_leader_epoch)
        why = shard::Refusal::loading;  // the log is being opened
    Response refusal = why ? GroupShard::refuse(request, *why) : Failure{error};
    surroundings_->runtime.executor.post(
        gate_.wrap([done = std::move(done), response = std::move(refusal)]() mutable {
            done(std::move(response));
        }));
}

std::int64_t Service::memory_bytes() const {
    std::int64_t bytes = 0;
    for (const auto& [index, host] : hosts_) {
        if (host->shard().is_active()) bytes += host->state().memory_bytes;
    }
    return bytes;
}

void Service::stop() {
    is_stopped_ = true;
    update_hosts(nullptr);
}

std::vector<const State*> Service::states() const {
    std::vector<const State*> all;
    for (const auto& [index, host] : hosts_) {
        if (host->shard().is_active()) all.push_back(&host->state());
    }
    return all;
}

}  // namespace glasslog::coordinator

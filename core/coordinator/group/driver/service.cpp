#include "core/coordinator/group/driver/service.hpp"

#include "core/coordinator/group/driver/group_shard.hpp"
#include "core/coordinator/host.hpp"
#include "core/replication/partition/partition.hpp"
#include "core/replication/replica_manager.hpp"

#include <algorithm>
#include <bit>

namespace glasslog::coordinator {
namespace {

// Responses that copy the state of groups wait in memory for the commit. While they exceed the
// second limit, only requests below the first are accepted.
constexpr std::int64_t small_copy_bytes_max = 8 << 10;
constexpr std::int64_t copied_bytes_max = 64 << 20;

std::int64_t listed_bytes(const State& state) {
    std::int64_t bytes = 0;
    for (const auto& [id, group] : state.groups)
        bytes += row_bytes / 2 + std::ssize(id) + std::ssize(group.classic.protocol_type);
    return bytes;
}

// Estimates how much of the state a response copies. This is 0 unless the request only reads.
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

// Applies the checks of a partition to a transactional commit or a marker. Suppose that a commit is
// delayed until after the marker of its transaction. It would leave offsets pending that no marker
// ends, and consumers that require stable offsets would wait forever. The marker has raised the
// producer's epoch, or removed the guard from its verification, so one of the two checks refuses
// that commit. The property `added-before-data` checks it, because it covers this log too.
WireError producer_error(const replication::State& partition, const Request& request) {
    const auto error_of = [](const log::Verdict& verdict) {
        return std::holds_alternative<WireError>(verdict) ? std::get<WireError>(verdict)
                                                          : WireError::none;
    };
    // A delayed marker with an old epoch of the producer or of its coordinator is refused, or it
    // would decide the offsets of the producer's next transaction.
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

Service::Service(const runtime::Runtime& runtime,
                 NodeId node,
                 replication::ReplicaManager& replicas,
                 Options options,
                 const metadata::Authorizer* authorizer)
    : replicas_(replicas),
      surroundings_(std::make_unique<Surroundings>(Surroundings{
          runtime, std::move(options), std::make_shared<const metadata::Image>(), authorizer})),
      hosts_(runtime, node, [this](const replication::PartitionId& id) {
          return std::make_unique<Host<GroupShard>>(*surroundings_, replicas_, id);
      }) {}

Service::~Service() = default;

void Service::apply(metadata::ImagePtr image) {
    const metadata::ImagePtr before = std::exchange(surroundings_->image, image);
    hosts_.apply(*before, *image);
    if (hosts_.is_empty()) return;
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
    decltype(image->security.access_rules)::for_each_change(
        before->security.access_rules,
        image->security.access_rules,
        [this](const Uuid&, const auto*, const auto*) { ++surroundings_->topics_version; });
    if (!has_deletions) return;
    hosts_.for_each_active([this](Host<GroupShard>& host) {
        host.machine().coordinator().on_topics_deleted(surroundings_->runtime.clock.now());
        host.shard().wake_now();
    });
}

void Service::ask(PartitionIndex partition, Request request, UniqueFunction<void(Response)> done) {
    const auto routed = hosts_.route(partition);
    if (!routed) return hosts_.refuse(request, routed.error(), std::move(done));
    Host<GroupShard>& host = **routed;
    const std::int64_t bytes =
        bytes_to_copy(host.machine().coordinator().state(), request, surroundings_->options);
    if (bytes > small_copy_bytes_max && copied_bytes_ > copied_bytes_max)
        return hosts_.refuse(request, shard::Refusal::overloaded, std::move(done));
    const WireError error = producer_error(*replicas_.find(host.id()), request);
    if (error != WireError::none) return hosts_.answer(Response(Failure{error}), std::move(done));
    const TenantUse use = use_of(request.client.tenant);
    surroundings_->is_full = !use.may_grow(reactor_bytes_max());
    trace::note_use(surroundings_->runtime,
                    trace::Limit::group_memory,
                    {use.total, reactor_bytes_max()});
    copied_bytes_ += bytes;
    auto release = [this, bytes, done = std::move(done)](Response response) mutable {
        copied_bytes_ -= bytes;
        done(std::move(response));
    };
    host.shard().ask(std::move(request), std::move(release));
}

// A tenant can have groups in any partition, so the count of the busiest one stands for all.
TenantUse Service::use_of(std::string_view tenant) const {
    TenantUse sum;
    hosts_.for_each_active([&](Host<GroupShard>& host) {
        const TenantUse use = host.machine().coordinator().state().memory.use_of(tenant);
        sum = {sum.own + use.own,
               sum.total + use.total,
               std::max(sum.tenant_count, use.tenant_count)};
    });
    return sum;
}

std::int64_t Service::reactor_bytes_max() const {
    return 4 * std::min<std::int64_t>(surroundings_->options.memory_bytes_max, INT64_MAX / 4);
}

trace::LimitUse Service::memory_use() const {
    std::int64_t bytes = use_of("").total / 4;
    for (const State* const one : states())
        bytes = std::max(bytes, one->memory.total());
    return {bytes, surroundings_->options.memory_bytes_max};
}

void Service::stop() {
    hosts_.stop();
}

std::vector<const State*> Service::states() const {
    std::vector<const State*> all;
    hosts_.for_each_active(
        [&](Host<GroupShard>& host) { all.push_back(&host.machine().coordinator().state()); });
    return all;
}

const State* Service::state(PartitionIndex partition) const {
    auto* const host = hosts_.find_active(partition);
    return host == nullptr ? nullptr : &host->machine().coordinator().state();
}

}  // namespace glasslog::coordinator

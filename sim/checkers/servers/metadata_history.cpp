#include "sim/checkers/servers/metadata_history.hpp"

#include "core/metadata/image/directories.hpp"
#include "core/metadata/image/features.hpp"
#include "core/metadata/image/image_records.hpp"
#include "core/raft/driver/replicated_log.hpp"
#include "sim/checkers/promises/guardians.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

namespace glasslog::sim::servers {
namespace {

constexpr std::size_t applied_count_max = 4096;

template <typename Value>
bool is_same_entry(const Value& one, const Value& other) {
    return one == other;
}

bool is_same_entry(const metadata::Topic& one, const metadata::Topic& other) {
    const auto& [name, id, partitions] = one;
    return name == other.name && id == other.id && partitions == other.partitions;
}

// The values of the maps are pointers.
template <typename Map>
bool has_same_entries(const Map& one, const Map& other) {
    bool is_same = true;
    Map::for_each_change(one, other, [&](const auto&, const auto* own, const auto* foreign) {
        is_same =
            is_same && own != nullptr && foreign != nullptr && is_same_entry(**own, **foreign);
    });
    return is_same;
}

// A level of 0 counts as absent.
bool has_levels_of(const metadata::Image& one, const metadata::Image& other) {
    return std::ranges::all_of(other.features, [&one](const auto& feature) {
        return metadata::finalized_level(one, feature.first) == feature.second;
    });
}

Complaint judge_candidates_of(const metadata::Image& image,
                              const std::string& topic,
                              const metadata::PartitionState& state) {
    if (state.leader == no_node) return std::nullopt;
    for (const NodeId node : state.isr) {
        const metadata::Broker* const broker = image.find_broker(node);
        if (broker == nullptr || broker->is_fenced)
            return fmt::format("has the fenced broker {} in its ISR", node);
        if (broker->is_in_controlled_shutdown)
            return fmt::format("keeps broker {} in its ISR, although that shuts down", node);
        if (metadata::has_directory_ids(image) && metadata::is_replica_offline(image, state, node))
            return fmt::format("keeps broker {} in its ISR, although its directory is offline",
                               node);
    }
    if (state.eligible_leader_replicas.empty() ||
        metadata::finalized_level(image, metadata::elr_version) == 0 ||
        std::ssize(state.isr) < min_isr_in(image, topic, state))
        return std::nullopt;
    return fmt::format("can commit records while broker {} stays eligible",
                       state.eligible_leader_replicas.front());
}

}  // namespace

// The bindings name all members, so that a new one does not compile until it is compared here.
Complaint first_difference(const metadata::Image& one, const metadata::Image& other) {
    const auto& [brokers,
                 topics,
                 by_id,
                 configs,
                 security,
                 features,
                 controllers,
                 next_producer_id,
                 offset,
                 epoch,
                 controller,
                 cluster_id] = one;
    const auto& [quotas, access_rules, credentials, tokens] = security;
    if (!has_same_entries(brokers, other.brokers)) return "brokers";
    if (!has_same_entries(topics, other.topics)) return "topics";
    if (!has_same_entries(by_id, other.topics_by_id)) return "topic ids";
    if (!has_same_entries(configs, other.configs)) return "configurations";
    if (!has_same_entries(quotas, other.security.quotas)) return "quotas";
    if (!has_same_entries(access_rules, other.security.access_rules)) return "ACLs";
    if (!has_same_entries(credentials, other.security.scram_credentials)) return "credentials";
    if (!has_same_entries(tokens, other.security.delegation_tokens)) return "delegation tokens";
    if (!has_levels_of(one, other) || !has_levels_of(other, one)) return "features";
    if (controllers != other.controllers) return "controllers";
    if (next_producer_id != other.next_producer_id) return "producer ids";
    return std::nullopt;
}

Complaint judge_round_trip(const metadata::Image& image) {
    const std::int16_t kraft_version = metadata::finalized_level(image, metadata::kraft_version);
    const auto loaded = metadata::image_of_snapshot(metadata::snapshot_values(image),
                                                    {image.offset + 1, image.epoch, kraft_version});
    const Complaint part = loaded ? first_difference(image, *loaded) : loaded.error().text();
    if (!part) return std::nullopt;
    return fmt::format("a snapshot at {} would restore other {}", image.offset + 1, *part);
}

Complaint judge_candidates(const metadata::Image& image) {
    Complaint complaint;
    image.topics.for_each([&](const std::string& name, const metadata::TopicPtr& topic) {
        for (std::size_t at = 0; at < topic->partitions.size() && !complaint; ++at) {
            if (const Complaint own = judge_candidates_of(image, name, topic->partitions[at]))
                complaint = fmt::format("at {}, {}-{} {}", image.offset, name, at, *own);
        }
    });
    return complaint;
}

bool MetadataHistory::add(const raft::CommittedBatch& batch, const metadata::ImagePtr& image) {
    if (batch.end <= forgotten_end_) return false;
    const auto view = protocol::BatchView::read(batch.bytes.view());
    const Applied applied{batch.epoch, view->crc(), image};
    // The first batch that ends after this one begins must be this one.
    const auto known = applied_.upper_bound(batch.base);
    if (known != applied_.end()) {
        has_forked_ =
            has_forked_ || std::tie(known->first, known->second.epoch, known->second.crc) !=
                               std::tie(batch.end, applied.epoch, applied.crc);
        return false;
    }
    applied_.emplace(batch.end, applied);
    if (applied_.size() > applied_count_max)
        forgotten_end_ = applied_.extract(applied_.begin()).key();
    return true;
}

const metadata::Image* MetadataHistory::at(Offset end) const {
    const auto found = applied_.find(end);
    return found == applied_.end() || has_forked_ ? nullptr : found->second.image.get();
}

}  // namespace glasslog::sim::servers

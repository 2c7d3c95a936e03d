#include "sim/run/stored_metadata.hpp"

#include "core/metadata/image/image.hpp"
#include "core/protocol/metadata_record.hpp"
#include "core/trace/kinds/stage.hpp"
#include "sim/run/stored_records.hpp"

#include <algorithm>

namespace glasslog::sim {
namespace {

// An idle controller appends a batch of this size twice a second. It has no room for a topic id.
constexpr std::int64_t no_op_batch_bytes = 72;

// The result is negative unless the record gives a partition a leader.
NodeId leader_chosen_by(const protocol::AnyRecord& record) {
    if (const auto* created = std::get_if<protocol::PartitionRecord>(&record))
        return created->leader;
    const auto* const changed = std::get_if<protocol::PartitionChangeRecord>(&record);
    return changed == nullptr ? no_node : changed->leader;
}

void summarize_metadata(const StoredRecord& stored,
                        std::vector<trace::kinds::MetadataStored>& into) {
    const auto decoded = protocol::decode_metadata_record(Bytes::copy_of(as_bytes(stored.value)));
    if (!decoded) return;
    const protocol::AnyRecord& record = decoded->record;
    if (const auto* topic = std::get_if<protocol::TopicRecord>(&record))
        into.push_back({stored.offset, topic->name});
    const NodeId leader = leader_chosen_by(record);
    if (leader.value() < 0) return;
    if (into.empty()) into.push_back({stored.offset, ""});
    ++into.back().leader_count;
    into.back().leader = leader;
}

}  // namespace

bool draws_quorum(const Scenario& scenario) {
    const auto is_drawing = [](const Step& step) {
        const auto* const draw = std::get_if<DrawStep>(&step);
        return draw != nullptr && std::ranges::count(draw->details, trace::StageDetail::quorum) > 0;
    };
    return std::ranges::any_of(scenario.blocks, [&](const Block& block) {
        return std::ranges::any_of(block.steps, is_drawing);
    });
}

void report_stored_metadata(World& world, NodeId node, const trace::AnyKind& kind) {
    const auto* const batch = kind.as<trace::kinds::BatchAppended>();
    if (batch == nullptr || batch->topic != metadata_topic) return;
    if (batch->is_control || batch->bytes <= no_op_batch_bytes) return;
    std::vector<trace::kinds::MetadataStored> changes;
    for (const StoredRecord& record : read_records(world.disk(node), batch->topic + "-0")) {
        if (record.offset >= batch->base && record.offset <= batch->last)
            summarize_metadata(record, changes);
    }
    for (const trace::kinds::MetadataStored& change : changes)
        world.emit(node, change);
}

}  // namespace glasslog::sim

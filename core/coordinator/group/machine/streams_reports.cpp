// What the members of a streams group report and the coordinator keeps only in memory: the offsets
// of their tasks, and the description of the topology (KIP-1331). The next coordinator asks for the
// description again.

#include "core/coordinator/group/machine/step.hpp"
#include "core/protocol/codec/codec.hpp"

#include <algorithm>

namespace glasslog::coordinator {
namespace {

using DescriptionUpdate = protocol::StreamsGroupTopologyDescriptionUpdateRequest;

// Only one member is asked at a time. Another is asked if this time passes without a description.
constexpr Duration description_retry = Duration::seconds(30);

// A node is a source, a processor or a sink.
bool has_known_type(const protocol::TopologyDescription::Node& node) {
    return node.node_type >= 1 && node.node_type <= 3;
}

bool has_known_types(const protocol::TopologyDescription& description) {
    for (const auto& subtopology : description.subtopologies) {
        if (!std::ranges::all_of(subtopology.nodes, has_known_type)) return false;
    }
    return std::ranges::all_of(description.global_stores, [](const auto& store) {
        return has_known_type(store.source) && has_known_type(store.processor);
    });
}

std::int64_t task_offsets_bytes(const TaskOffsets& offsets) {
    std::int64_t bytes = row_bytes;
    for (const auto* list : {&offsets.positions, &offsets.ends}) {
        for (const protocol::StreamsTaskOffset& one : *list)
            bytes += 48 + std::ssize(one.subtopology_id);
    }
    return bytes;
}

}  // namespace

Status handle(Step& step, const DescriptionUpdate& request) {
    if (is_blank_name(request.member_id) || is_blank_name(step.id()))
        return fail(WireError::invalid_request, "The member id or the group id is empty.");
    TRY(check_type(step, GroupType::streams));
    TRY(check_identity(step.group, {request.member_id}));
    const auto& topology = step.group.stored.streams.topics;
    if (!topology || topology->epoch != request.topology_epoch)
        return fail(WireError::invalid_request, "The group has another topology epoch.");
    if (!has_known_types(request.topology_description))
        return fail(WireError::invalid_request, "A node of the topology has an unknown type.");
    StreamsGroup& group = step.group.streams;
    Bytes encoded = protocol::encode(request, protocol::Version(0)).flatten();
    if (!check_growth(step, {group.description.size(), encoded.size()})) {
        return fail(WireError::streams_topology_description_update_failed,
                    "The description is larger than 2 MiB, or the coordinator has reached "
                    "glasslog.groups.memory.bytes.");
    }
    group.memory_bytes += std::ssize(encoded.view()) - std::ssize(group.description.view());
    group.description = std::move(encoded);
    step.reply(DescriptionUpdate::Response{});
    return {};
}

bool ask_for_description(Step& step) {
    StreamsGroup& group = step.group.streams;
    const bool can_send = step.client.version >= protocol::Version(1);
    if (!step.options.streams.keeps_descriptions || !can_send || !group.description.empty() ||
        step.context.now < group.ask_description_at)
        return false;
    group.ask_description_at = step.context.now + description_retry;
    return true;
}

void add_description(const Group& group, protocol::StreamsGroupDescribeResponse::Group& response) {
    constexpr std::int8_t not_stored = 1;
    constexpr std::int8_t available = 3;
    auto stored =
        protocol::decode<DescriptionUpdate>(group.streams.description, protocol::Version(0));
    response.topology_description_status = stored ? available : not_stored;
    if (stored) response.topology_description = std::move(stored->topology_description);
}

// Task offsets are only hints for the assignor, so they are dropped if they do not fit in memory.
void take_task_offsets(Step& step, const protocol::StreamsGroupHeartbeatRequest& request) {
    if (!request.task_offsets && !request.task_end_offsets) return;
    StreamsGroup& group = step.group.streams;
    TaskOffsets offsets = row_or_empty(group.task_offsets, request.member_id);
    if (request.task_offsets) offsets.positions = *request.task_offsets;
    if (request.task_end_offsets) offsets.ends = *request.task_end_offsets;
    drop_task_offsets(step, request.member_id);
    const std::int64_t bytes = task_offsets_bytes(offsets);
    if (!check_growth(step, {0, static_cast<std::size_t>(bytes)})) return;
    group.memory_bytes += bytes;
    group.task_offsets[request.member_id] = std::move(offsets);
}

void drop_task_offsets(Step& step, const std::string& id) {
    StreamsGroup& group = step.group.streams;
    if (!group.task_offsets.contains(id)) return;
    group.memory_bytes -= task_offsets_bytes(group.task_offsets.at(id));
    group.task_offsets.erase(id);
}

}  // namespace glasslog::coordinator

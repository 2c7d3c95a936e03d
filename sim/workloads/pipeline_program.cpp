#include "sim/workloads/pipeline_program.hpp"

#include "core/protocol/batch/batch_builder.hpp"
#include "core/protocol/messages/partitions/fetch.hpp"
#include "core/protocol/messages/partitions/list_offsets.hpp"
#include "core/protocol/messages/partitions/produce.hpp"
#include "core/protocol/messages/partitions/special_timestamps.hpp"

#include <fmt/format.h>

namespace glasslog::sim {
namespace {

constexpr PartitionIndex pipelined_partition{0};

// Up to version 12, Produce and Fetch name their topics.
const rpc::SendOptions pipelined_options{.timeout = Duration::seconds(2),
                                         .version_max = protocol::Version(12)};

}  // namespace

PipelineProgram::PipelineProgram(const runtime::Runtime& runtime,
                                 const client::ClusterConfig& cluster,
                                 const LoadSpec& load,
                                 History& history)
    : runtime_(runtime), load_(load), history_(history), cluster_(runtime, cluster) {
    cluster_.watch(load.topic);
}

void PipelineProgram::later() {
    const Duration every = std::get<PipelineLoad>(load_.work).every;
    timer_ = runtime_.executor.at(runtime_.clock.now() + every, [this] {
        if (is_finished_) return;
        is_asking_ = true;
        cluster_.refresh(gate_.wrap([this](const auto& /*refreshed*/) { begin_round(); }));
    });
}

void PipelineProgram::begin_round() {
    const TopicPartition partition{load_.topic, pipelined_partition};
    const std::optional<NodeId> leader = cluster_.view().leader_of(partition);
    if (!leader) return end_round(std::nullopt);
    // With the epoch, a broker that has lost the leadership in between refuses the read.
    const LeaderEpoch epoch = cluster_.view().find_partition(partition)->leader_epoch;
    write(*leader);
    ++round_count_ % 2 == 0 ? list_end(*leader, epoch) : fetch_end(*leader, epoch);
}

void PipelineProgram::write(NodeId leader) {
    const std::int64_t now_ms = runtime_.clock.wall().milliseconds();
    // No two values are equal, also after a restart, which counts the rounds from zero again.
    const std::string value = fmt::format("{} {} {}", load_.client, round_count_, now_ms);
    const Bytes batch =
        protocol::single_record_batch({}, {.timestamp = now_ms, .value = as_bytes(value)});
    cluster_.send<protocol::ProduceResponse>(
        leader,
        protocol::ProduceRequest{
            .acks = -1,
            .timeout_ms = 1'000,
            .topic_data = {{load_.topic, {}, {{pipelined_partition, Payload(batch)}}}}},
        pipelined_options,
        gate_.wrap([this](const auto& answer) {
            if (!answer) return;
            const auto& result = answer->response.responses.at(0).partition_responses.at(0);
            if (result.error_code == protocol::WireError::none) written_ = result.base_offset;
        }));
}

void PipelineProgram::list_end(NodeId leader, LeaderEpoch epoch) {
    cluster_.send<protocol::ListOffsetsResponse>(
        leader,
        protocol::ListOffsetsRequest{
            .replica_id = no_node,
            .topics = {{load_.topic, {{pipelined_partition, epoch, protocol::latest_timestamp}}}}},
        pipelined_options,
        gate_.wrap([this](const auto& answer) {
            if (!answer) return end_round(std::nullopt);
            const auto& result = answer->response.topics.at(0).partitions.at(0);
            if (result.error_code != protocol::WireError::none) return end_round(std::nullopt);
            end_round(result.offset);
        }));
}

void PipelineProgram::fetch_end(NodeId leader, LeaderEpoch epoch) {
    protocol::FetchRequest request;
    request.topics.push_back({load_.topic,
                              {},
                              {{.partition = pipelined_partition,
                                .current_leader_epoch = epoch,
                                .fetch_offset = fetch_offset_,
                                .partition_max_bytes = 1}}});
    cluster_.send<protocol::FetchResponse>(
        leader,
        std::move(request),
        pipelined_options,
        gate_.wrap([this](const auto& answer) {
            if (!answer || answer->response.responses.empty()) return end_round(std::nullopt);
            const auto& result = answer->response.responses.front().partitions.at(0);
            if (result.error_code != protocol::WireError::none) return end_round(std::nullopt);
            end_round(result.high_watermark);
        }));
}

// Responses arrive in order, so that of the Produce has come before.
void PipelineProgram::end_round(std::optional<Offset> high_watermark) {
    const std::optional<Offset> written = std::exchange(written_, std::nullopt);
    if (written) fetch_offset_ = *written;
    if (written && high_watermark) history_.pipelined(load_.client, *high_watermark <= *written);
    is_asking_ = false;
    later();
}

}  // namespace glasslog::sim

#include "sim/workloads/reassign_program.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

namespace glasslog::sim {

ReassignProgram::ReassignProgram(const runtime::Runtime& runtime,
                                 const client::ClusterConfig& cluster,
                                 std::vector<NodeId> brokers,
                                 const TopicSpec& topic,
                                 const LoadSpec& load,
                                 History& history)
    : runtime_(runtime),
      brokers_(std::move(brokers)),
      topic_(topic),
      load_(load),
      history_(history),
      admin_(runtime, cluster) {}

std::size_t ReassignProgram::draw(std::size_t limit) {
    return runtime_.random.draw("reassign", load_.client) % limit;
}

std::vector<NodeId> ReassignProgram::draw_replicas() {
    std::vector<NodeId> replicas = brokers_;
    for (std::size_t left = replicas.size(); left > 1; --left)
        std::swap(replicas[left - 1], replicas[draw(left)]);
    replicas.resize(static_cast<std::size_t>(topic_.replicas));
    return replicas;
}

void ReassignProgram::later() {
    const Duration every = std::get<ReassignLoad>(load_.work).every;
    timer_ = runtime_.executor.at(runtime_.clock.now() + every, [this] { change(); });
}

void ReassignProgram::change() {
    if (is_finished_) return;
    is_asking_ = true;
    const auto count = static_cast<std::size_t>(topic_.partitions);
    const TopicPartition partition{topic_.name,
                                   PartitionIndex(static_cast<std::int32_t>(draw(count)))};
    const auto done = [this](const Expected<client::PartitionResults, client::ClientError>& got) {
        end(got);
    };
    const std::size_t chance = draw(8);
    if (chance == 0) {
        return admin_.elect_leaders(protocol::ElectionType::preferred,
                                    std::vector{partition},
                                    gate_.wrap(done));
    }
    std::optional<std::vector<NodeId>> replicas;
    if (chance > 1) replicas = draw_replicas();
    admin_.reassign({{partition, std::move(replicas)}}, gate_.wrap(done));
}

void ReassignProgram::end(const Expected<client::PartitionResults, client::ClientError>& results) {
    is_asking_ = false;
    const bool is_changed = results && std::ranges::all_of(*results, [](const auto& one) {
                                return one.second.error == protocol::WireError::none;
                            });
    if (is_changed) history_.changed(load_.client);
    later();
}

}  // namespace glasslog::sim

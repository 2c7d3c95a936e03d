#pragma once

// ControllerHost: the real controller, whose decisions are committed at once, and all versions of
// the metadata since the start. Each broker learns them later, at its own pace.

#include "core/metadata/controller/controller.hpp"
#include "sim/direct/partitions/options.hpp"

#include <array>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::sim::partitions {

// What brokers read from one version of the metadata.
struct MetadataVersion {
    Offset offset;
    metadata::TopicPtr topic;
    std::array<metadata::BrokerPtr, brokers_max> brokers;

    const metadata::PartitionState& partition(std::size_t index) const {
        return topic->partitions[index];
    }

    const metadata::BrokerPtr& broker(NodeId id) const {
        return brokers.at(static_cast<std::size_t>(id.value() - 1));
    }
};

class ControllerHost {
public:
    explicit ControllerHost(const WorldOptions& options);

    // Decides, commits and checks. The request must have a response of type T.
    template <typename T>
    T ask(const metadata::Request& request) {
        return std::get<T>(decide(request));
    }

    // Registers a new incarnation. `clean_epoch` is the epoch of the process that has shut down
    // cleanly before it.
    BrokerEpoch enroll(NodeId broker, BrokerEpoch clean_epoch);

    // Returns true if the broker may stop now.
    bool beat(NodeId broker, BrokerEpoch epoch, Offset applied, bool wants_shutdown);

    void fence(NodeId broker, BrokerEpoch epoch);
    void elect_preferred(std::size_t partition);

    // Without a target, this cancels the reassignment.
    void reassign(std::size_t partition, std::optional<std::vector<NodeId>> target);

    const std::vector<MetadataVersion>& versions() const { return versions_; }

    const MetadataVersion& latest() const { return versions_.back(); }

    // The first violation of an invariant of the controller.
    const std::optional<std::string>& broken() const { return broken_; }

private:
    metadata::Response decide(const metadata::Request& request);
    void replay(const std::vector<metadata::Record>& records);
    void create_topic(const WorldOptions& options);

    metadata::Controller controller_;
    Offset next_{0};
    Uuid last_incarnation_;
    std::vector<MetadataVersion> versions_;
    std::optional<std::string> broken_;
};

}  // namespace glasslog::sim::partitions

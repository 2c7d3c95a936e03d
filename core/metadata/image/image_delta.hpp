#pragma once

// ImageDelta: applies the records of one batch to an image. Copies each changed topic and
// configuration once per batch, and shares everything else with the previous image.

#include "core/metadata/image/image.hpp"
#include "core/metadata/image/records.hpp"

#include <map>
#include <memory>

namespace glasslog::metadata {

class ImageDelta {
public:
    explicit ImageDelta(Image before) : image_(std::move(before)) {}

    // Ignores records about topics and brokers that do not exist.
    void apply(const Record& record);

    // The image with all records applied. Called once.
    Image finish();

private:
    void apply_one(const protocol::RegisterBrokerRecord& record);
    void apply_one(const protocol::TopicRecord& record);
    void apply_one(const protocol::PartitionRecord& record);
    void apply_one(const protocol::ConfigRecord& record);
    void apply_one(const protocol::PartitionChangeRecord& record);
    void apply_one(const protocol::RemoveTopicRecord& record);
    void apply_one(const protocol::FeatureLevelRecord& record);
    void apply_one(const protocol::ProducerIdsRecord& record);
    void apply_one(const protocol::BrokerRegistrationChangeRecord& record);

    void apply_one(const protocol::UnregisterBrokerRecord& record);
    void apply_one(const protocol::FenceBrokerRecord& record);
    void apply_one(const protocol::UnfenceBrokerRecord& record);
    void apply_one(const protocol::RegisterControllerRecord& record);
    void apply_one(const protocol::UnregisterControllerRecord& record);
    void apply_one(const protocol::ClearElrRecord& record);

    // Applies credentials, access control entries, tokens and quotas. Other records do not change
    // the image: NoOp, begin and end of transactions, migration from ZooKeeper, record types of
    // later versions of Kafka.
    template <typename Other>
    void apply_one(const Other& record) {
        if constexpr (requires(Security& security) { security.apply(record); }) {
            image_.security.apply(record);
        }
    }

    // A copy of the broker with this epoch, to be changed; nullptr if it does not exist.
    std::shared_ptr<Broker> edit(NodeId id, BrokerEpoch epoch) const;

    void clear_elr(const Uuid& topic);

    // The topic, to be changed; nullptr if it does not exist.
    Topic* edit(const Uuid& id);

    Image image_;
    std::map<Uuid, std::shared_ptr<Topic>> edited_;
    std::map<ConfigResource, ConfigValues> edited_configs_;
};

// Applies a record. Raises the partition epoch, and the leader epoch if the record has a leader.
void apply_change(PartitionState& partition, const protocol::PartitionChangeRecord& change);

}  // namespace glasslog::metadata

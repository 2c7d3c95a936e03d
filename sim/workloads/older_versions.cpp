#include "sim/workloads/older_versions.hpp"

#include "core/base/overloaded.hpp"
#include "core/base/random.hpp"
#include "core/metadata/image/features.hpp"
#include "core/protocol/api_list.hpp"
#include "core/protocol/codec/codec.hpp"
#include "core/protocol/frame.hpp"
#include "sim/language/load_options.hpp"
#include "sim/workloads/response_filter.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace glasslog::sim {
namespace {

// The highest version of a request in each of the client_releases.
struct ReleasedVersions {
    protocol::ApiKey key;
    std::array<std::int16_t, std::size(client_releases)> highest;
};

constexpr ReleasedVersions released_versions[]{
    {protocol::ProduceRequest::key, {7, 8, 9, 9, 11}},
    {protocol::FetchRequest::key, {10, 11, 12, 13, 17}},
    {protocol::ListOffsetsRequest::key, {4, 5, 6, 7, 9}},
    {protocol::MetadataRequest::key, {7, 9, 11, 12, 12}},
    {protocol::OffsetCommitRequest::key, {6, 8, 8, 8, 9}},
    {protocol::OffsetFetchRequest::key, {5, 6, 7, 8, 9}},
    {protocol::FindCoordinatorRequest::key, {2, 3, 3, 4, 6}},
    {protocol::JoinGroupRequest::key, {3, 6, 7, 9, 9}},
    {protocol::HeartbeatRequest::key, {2, 4, 4, 4, 4}},
    {protocol::LeaveGroupRequest::key, {2, 4, 4, 5, 5}},
    {protocol::SyncGroupRequest::key, {2, 4, 5, 5, 5}},
    {protocol::DescribeGroupsRequest::key, {2, 5, 5, 5, 5}},
    {protocol::ListGroupsRequest::key, {2, 3, 4, 4, 5}},
    {protocol::CreateTopicsRequest::key, {3, 5, 7, 7, 7}},
    {protocol::InitProducerIdRequest::key, {1, 2, 4, 4, 5}},
    {protocol::OffsetForLeaderEpochRequest::key, {2, 3, 4, 4, 4}},
    {protocol::AddPartitionsToTxnRequest::key, {1, 1, 3, 3, 5}},
    {protocol::AddOffsetsToTxnRequest::key, {1, 1, 3, 3, 4}},
    {protocol::EndTxnRequest::key, {1, 1, 3, 3, 4}},
    {protocol::TxnOffsetCommitRequest::key, {2, 2, 3, 3, 4}},
    {protocol::DescribeConfigsRequest::key, {2, 2, 4, 4, 4}},
    {protocol::DescribeLogDirsRequest::key, {1, 1, 2, 4, 4}},
    {protocol::ConsumerGroupHeartbeatRequest::key, {0, 0, 0, 0, 0}},
};

bool chooses_zstd(const Settings& settings) {
    return std::ranges::count(settings, "zstd", &Settings::value_type::second) > 0;
}

bool compresses_with_zstd(const LoadSpec& load) {
    return load.tuning.compression == BatchCodec::zstd;
}

bool brings_zstd(const Step& step) {
    return std::visit(
        overloaded{[](const SetTopicStep& set) { return chooses_zstd(set.configs); },
                   [](const SetBrokerStep& set) { return chooses_zstd(set.configs); },
                   [](const SetLoadStep& set) { return chooses_zstd(set.options); },
                   [](const AddTopicStep& add) { return chooses_zstd(add.topic.configs); },
                   [](const AddLoadStep& add) { return compresses_with_zstd(add.load); },
                   [](const auto&) { return false; }},
        step);
}

// Steps can switch zstd on at any time, and old clients can then neither write nor read.
bool may_use_zstd(const Scenario& setup) {
    const auto has_step = [](const Block& block) {
        return std::ranges::any_of(block.steps, brings_zstd);
    };
    return chooses_zstd(setup.broker_configs) ||
           std::ranges::any_of(setup.topics, chooses_zstd, &TopicSpec::configs) ||
           std::ranges::any_of(setup.loads, compresses_with_zstd) ||
           std::ranges::any_of(setup.blocks, has_step) ||
           std::ranges::any_of(setup.branches, brings_zstd, &Branch::step);
}

// Returns the oldest versions that have the fields on which the load relies.
VersionLimits needed_versions(const LoadSpec& load, const Scenario& setup) {
    // Older versions cannot forbid the creation of topics, or ask for read_committed.
    VersionLimits needed{{protocol::MetadataRequest::key, 4},
                         {protocol::ListOffsetsRequest::key, 2}};
    const auto need = [&](protocol::ApiKey key, std::int16_t version) {
        needed[key] = std::max(needed[key], version);
    };
    if (may_use_zstd(setup)) {
        need(protocol::ProduceRequest::key, 7);
        need(protocol::FetchRequest::key, 10);
    }
    const auto* const member = std::get_if<MemberLoad>(&load.work);
    if (transactions_of(load) != nullptr) {  // KIP-360 and KIP-447
        need(protocol::FindCoordinatorRequest::key, 1);
        need(protocol::InitProducerIdRequest::key, 3);
        need(protocol::TxnOffsetCommitRequest::key, 3);
        need(protocol::OffsetFetchRequest::key, 7);
    }
    if (member != nullptr && member->is_static) {  // KIP-345
        need(protocol::JoinGroupRequest::key, 5);
        need(protocol::SyncGroupRequest::key, 3);
        need(protocol::HeartbeatRequest::key, 3);
        need(protocol::OffsetCommitRequest::key, 7);
    }
    const bool has_member_epoch = member != nullptr && member->protocol != MemberProtocol::classic;
    if (has_member_epoch) need(protocol::OffsetCommitRequest::key, 9);
    // The newer kinds of groups assign partitions by the ids of their topics (KIP-516).
    if (has_member_epoch || std::holds_alternative<WorkerLoad>(load.work))
        need(protocol::MetadataRequest::key, 10);
    if (load.tuning.subscribe == SubscribeBy::pattern)
        need(protocol::ConsumerGroupHeartbeatRequest::key, 1);
    return needed;
}

class VersionFilter final : public ResponseFilter {
public:
    VersionFilter(ConnectionPtr inner, runtime::Executor& executor, VersionLimits limits)
        : ResponseFilter(std::move(inner), executor), limits_(std::move(limits)) {}

    void write(Payload payload, runtime::MessageTag tag, WriteDone done) override {
        if (protocol::ApiKey(tag.api_key) == protocol::ApiVersionsRequest::key)
            asked_[CorrelationId(tag.correlation_id)] = protocol::Version(tag.api_version);
        LayeredConnection::write(std::move(payload), tag, std::move(done));
    }

private:
    // Returns a new frame with its length, if this is a response to ApiVersions.
    std::optional<Bytes> replace(const Bytes& frame) override {
        constexpr protocol::ApiKey key = protocol::ApiVersionsRequest::key;
        const auto id = protocol::peek_response_correlation_id(frame.view());
        const auto asked = id ? asked_.find(*id) : asked_.end();
        if (asked == asked_.end()) return std::nullopt;
        const protocol::Version version = asked_.extract(asked).mapped();
        const auto opened = protocol::decode_response_frame(key, version, frame);
        if (!opened) return std::nullopt;
        auto response = protocol::decode<protocol::ApiVersionsResponse>(opened->body, version);
        if (!response) return std::nullopt;
        for (auto& api : response->api_keys) {
            if (const auto limit = limits_.find(api.api_key); limit != limits_.end())
                api.max_version = std::min(api.max_version, limit->second);
        }
        if (!knows_new_transactions()) {
            std::erase_if(response->finalized_features, [](const auto& feature) {
                return feature.name == metadata::transaction_version;
            });
        }
        return protocol::encode_response_frame({key, version, *id},
                                               protocol::encode(*response, version))
            .flatten();
    }

    // Source: KIP-890.
    bool knows_new_transactions() const {
        return limits_.at(protocol::ProduceRequest::key) >= 12 &&
               limits_.at(protocol::EndTxnRequest::key) >= 5 &&
               limits_.at(protocol::TxnOffsetCommitRequest::key) >= 5;
    }

    VersionLimits limits_;
    std::map<CorrelationId, protocol::Version> asked_;  // the open ApiVersions requests
};

}  // namespace

VersionLimits version_limits_of(const LoadSpec& load,
                                const Scenario& setup,
                                runtime::Random& random) {
    const std::string& word =
        load.tuning.versions.empty() ? setup.client_versions : load.tuning.versions;
    if (word.empty() || !fits(*find_tuning_option("versions"), load)) return {};
    const auto release = std::ranges::find(client_releases, word) - std::begin(client_releases);
    VersionLimits limits = needed_versions(load, setup);
    for (const auto& [key, highest] : released_versions) {
        const protocol::VersionRange all = protocol::find_api(key)->versions;
        std::int16_t& limit = limits[key];
        limit = std::max(limit, all.first);
        limit = word == random_versions
                    ? static_cast<std::int16_t>(
                          between(random.draw("versions", load.client), limit, all.last))
                    : std::max(limit, highest.at(static_cast<std::size_t>(release)));
    }
    return limits;
}

bool can_fetch_by_id(const VersionLimits& limits) {
    const auto has = [&](protocol::ApiKey key, std::int16_t version) {
        return !limits.contains(key) || limits.at(key) >= version;
    };
    return has(protocol::FetchRequest::key, 13) && has(protocol::MetadataRequest::key, 10);
}

ConnectionPtr limit_versions(ConnectionPtr inner,
                             runtime::Executor& executor,
                             VersionLimits limits) {
    return std::make_unique<VersionFilter>(std::move(inner), executor, std::move(limits));
}

}  // namespace glasslog::sim

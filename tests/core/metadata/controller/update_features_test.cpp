// What the levels of metadata.version of Kafka 4.4 allow.

#include "tests/core/metadata/controller_lab.hpp"

namespace glasslog::metadata::test {
namespace {

using protocol::WireError;

class MetadataVersionTest : public testing::Test {
protected:
    WireError upgrade(std::int16_t level) {
        UpdateFeatures request{{}, protocol::Version(2)};
        request.body.feature_updates.push_back(
            {.feature = "metadata.version", .max_version_level = level});
        return lab.ask<protocol::UpdateFeaturesResponse>(request).error_code;
    }

    WireError unregister(std::int32_t id) {
        const protocol::UnregisterControllerRequest request{NodeId(id)};
        return lab.ask<protocol::UnregisterControllerResponse>(request).error_code;
    }

    WireError allow(const char* host) {
        protocol::CreateAclsRequest request;
        request.creations.push_back({2, "orders", 3, "User:bob", host, 3, 3});
        return lab.ask<protocol::CreateAclsResponse>(request).results.at(0).error_code;
    }

    void finalize(std::int16_t level) {
        lab.replay({protocol::FeatureLevelRecord{"metadata.version", level}});
    }

    ControllerLab lab{{.node = NodeId(1), .cluster_id = "cluster", .has_authorizer = true}};
};

TEST_F(MetadataVersionTest, ABrokerOfKafka43BlocksTheUpgrade) {
    EXPECT_EQ(upgrade(33), WireError::invalid_update_version);

    lab.ask<protocol::UnregisterBrokerResponse>(protocol::UnregisterBrokerRequest{NodeId(1)});

    EXPECT_EQ(upgrade(34), WireError::invalid_update_version);
    EXPECT_EQ(upgrade(33), WireError::none);
}

TEST_F(MetadataVersionTest, EligibleLeaderReplicasNeedLevel23) {
    const std::string elr = "eligible.leader.replicas.version";
    lab.replay({protocol::FeatureLevelRecord{elr, 0}});
    finalize(22);
    UpdateFeatures request{{}, protocol::Version(2)};
    auto& updates = request.body.feature_updates;

    updates.push_back({.feature = elr, .max_version_level = 1});
    EXPECT_EQ(lab.ask<protocol::UpdateFeaturesResponse>(request).error_code,
              WireError::invalid_update_version);

    updates.push_back({.feature = "metadata.version", .max_version_level = 23});
    EXPECT_EQ(lab.ask<protocol::UpdateFeaturesResponse>(request).error_code, WireError::none);
}

TEST_F(MetadataVersionTest, AnotherControllerCanBeUnregisteredFromLevel33) {
    lab.replay({protocol::RegisterControllerRecord{.controller_id = NodeId(1)},
                protocol::RegisterControllerRecord{.controller_id = NodeId(2)}});
    finalize(32);
    EXPECT_EQ(unregister(2), WireError::unsupported_version);

    finalize(33);

    EXPECT_EQ(unregister(1), WireError::invalid_request);
    EXPECT_EQ(unregister(2), WireError::none);
    EXPECT_EQ(unregister(2), WireError::controller_id_not_registered);
    EXPECT_EQ(lab.image().controllers.size(), 1U);
}

TEST_F(MetadataVersionTest, AnAclCanHaveARangeOfHostsFromLevel32) {
    finalize(31);
    EXPECT_EQ(allow("10.0.0.0/8"), WireError::unsupported_version);

    finalize(32);

    EXPECT_EQ(allow("10.0.0.0/8"), WireError::none);
    for (const char* host : {"10.0.0.0/33", "10.0.0/8", "10.0.0.0/", "::/8x", ""})
        EXPECT_EQ(allow(host), WireError::invalid_request) << host;
    EXPECT_EQ(lab.image().security.access_rules.size(), 1U);
}

}  // namespace
}  // namespace glasslog::metadata::test

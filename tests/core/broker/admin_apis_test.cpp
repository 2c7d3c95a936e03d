// Quotas, credentials and settings: from a client through the controller to the image, and back.

#include "core/metadata/access/scram.hpp"
#include "core/protocol/messages/configs/alter_client_quotas.hpp"
#include "core/protocol/messages/configs/alter_configs.hpp"
#include "core/protocol/messages/configs/describe_client_quotas.hpp"
#include "core/protocol/messages/configs/describe_configs.hpp"
#include "core/protocol/messages/configs/list_config_resources.hpp"
#include "core/protocol/messages/partitions/alter_replica_log_dirs.hpp"
#include "core/protocol/messages/security/alter_user_scram_credentials.hpp"
#include "core/protocol/messages/security/create_acls.hpp"
#include "core/protocol/messages/security/describe_user_scram_credentials.hpp"
#include "tests/core/broker/broker_lab.hpp"

#include <gtest/gtest.h>

#include <bit>
#include <limits>

namespace glasslog::broker::test {
namespace {

using protocol::ConfigResourceType;
using protocol::QuotaMatch;
using protocol::WireError;

class AdminApisTest : public testing::Test {
protected:
    using Entity = std::vector<protocol::QuotaEntityPart>;
    using Quotas = protocol::AlterClientQuotasRequest;
    using Credentials = protocol::AlterUserScramCredentialsRequest;

    // Also waits until the reactor has the new image.
    template <typename Request>
    typename Request::Response ask(Request request) {
        auto response = lab_.ask<typename Request::Response>(client_, std::move(request));
        lab_.run_for(Duration::milliseconds(10));
        return response.value();
    }

    static protocol::Float64 bits(double value) {
        return protocol::Float64(std::bit_cast<std::uint64_t>(value));
    }

    static Quotas quota(const Entity& entity, const std::string& key, double value) {
        return {{Quotas::Entry{entity, {{key, bits(value), false}}}}, false};
    }

    WireError set_quota(const Entity& entity, const std::string& key, double value) {
        return ask(quota(entity, key, value)).entries.at(0).error_code;
    }

    std::vector<Entity> entities(const protocol::DescribeClientQuotasRequest& filter) {
        const auto response = ask(filter);
        std::vector<Entity> found;
        for (const auto& entry : response.entries.value())
            found.push_back(entry.entity);
        return found;
    }

    WireError replace(const metadata::ConfigResource& resource, const Properties& values) {
        protocol::AlterConfigsRequest request;
        request.resources.push_back({resource.type, resource.name, {}});
        for (const auto& [name, value] : values)
            request.resources[0].configs.push_back({name, value});
        return ask(request).responses.at(0).error_code;
    }

    protocol::DescribeConfigsResponse::Config setting(const metadata::ConfigResource& resource,
                                                      const std::string& key) {
        protocol::DescribeConfigsRequest request;
        request.resources.push_back({resource.type, resource.name, std::vector{key}});
        return ask(request).results.at(0).configs.at(0);
    }

    BrokerLab lab_{1,
                   {{"group.consumer.min.session.timeout.ms", "6000"},
                    {"group.consumer.session.timeout.ms", "30000"}}};
    rpc::Client& client_ = lab_.connect();
    const Entity alice_{{"user", "alice"}};
    const metadata::ConfigResource group_{ConfigResourceType::group, "billing"};
    const std::string session_ = "consumer.session.timeout.ms";
};

TEST_F(AdminApisTest, DescribesTheQuotasOfAnEntityTogether) {
    set_quota(alice_, "producer_byte_rate", 1024);
    set_quota(alice_, "request_percentage", 12.5);

    const auto entries = ask(protocol::DescribeClientQuotasRequest{}).entries.value();

    ASSERT_EQ(entries.size(), 1U);
    const std::vector<protocol::DescribeClientQuotasResponse::Value> expected{
        {"producer_byte_rate", bits(1024)},
        {"request_percentage", bits(12.5)}};
    EXPECT_EQ(entries[0].values, expected);
}

TEST_F(AdminApisTest, FiltersQuotasByEntity) {
    const Entity shop{{"client-id", "shop"}, {"user", "alice"}};
    const Entity anyone{{"user", std::nullopt}};
    for (const Entity& entity : {alice_, shop, anyone, Entity{{"client-id", "other"}}})
        set_quota(entity, "producer_byte_rate", 1);

    using Found = std::vector<Entity>;
    EXPECT_EQ(entities({{{"user", QuotaMatch::exact_name, "alice"}}, false}),
              (Found{shop, alice_}));
    EXPECT_EQ(entities({{{"user", QuotaMatch::exact_name, "alice"}}, true}), Found{alice_});
    EXPECT_EQ(entities({{{"user", QuotaMatch::default_name, {}}}, false}), Found{anyone});
    EXPECT_EQ(entities({{{"user", QuotaMatch::any_name, {}}}, true}), (Found{anyone, alice_}));
}

TEST_F(AdminApisTest, RemovesAQuotaUnlessItOnlyValidates) {
    set_quota(alice_, "producer_byte_rate", 1);
    Quotas removal = quota(alice_, "producer_byte_rate", 0);
    removal.entries[0].ops[0].remove = true;

    for (const bool validate_only : {true, false}) {
        removal.validate_only = validate_only;
        ask(removal);

        EXPECT_EQ(entities({}).size(), validate_only ? 1U : 0U);
    }
}

TEST_F(AdminApisTest, AcceptsOnlyPositiveIntegersAsByteRates) {
    using Limits = std::numeric_limits<double>;
    for (const double rate :
         {0.0, -0.0, -1.0, 0.5, 1.5, 1e19, Limits::infinity(), Limits::quiet_NaN()})
        EXPECT_EQ(set_quota(alice_, "consumer_byte_rate", rate), WireError::invalid_request)
            << rate;
    EXPECT_TRUE(entities({}).empty());
    for (const double rate : {1.0, 3.0, 1e15 + 1, 9e18})
        EXPECT_EQ(set_quota(alice_, "consumer_byte_rate", rate), WireError::none) << rate;
}

TEST_F(AdminApisTest, AcceptsConnectionRatesOnlyForAddresses) {
    const std::string key = "connection_creation_rate";
    for (const char* host : {"10.0.0.255", "::1"})
        EXPECT_EQ(set_quota({{"ip", host}}, key, INT32_MAX), WireError::none) << host;
    for (const char* host : {"10.0.0.256", "10.0.0.", "10.0.0", "::x", "shop"})
        EXPECT_EQ(set_quota({{"ip", host}}, key, 1), WireError::invalid_request) << host;
    EXPECT_EQ(set_quota(alice_, key, 1), WireError::invalid_request);
}

TEST_F(AdminApisTest, StoresTheSameCredentialAsFormatting) {
    const Bytes abc = Bytes::copy_of(as_bytes("abc"));
    const Bytes salt = Bytes::copy_of(as_bytes("def"));

    ask(Credentials{{}, {{"alice", 2, 4096, salt, abc}}});

    const auto* stored =
        lab_.reactor(0).image().security.scram_credentials.find(metadata::ScramName{"alice", 2});
    ASSERT_NE(stored, nullptr);
    const char* text = "SCRAM-SHA-512=[name=alice,salt=ZGVm,saltedpassword=YWJj]";
    EXPECT_EQ(**stored, metadata::scram_credential(text, {}).value());
}

TEST_F(AdminApisTest, DescribesTheCredentialsThatWereNotDeleted) {
    ask(Credentials{{}, {{"alice", 1, 4096, {}, {}}, {"bob", 1, 4096, {}, {}}}});
    ask(Credentials{{{"bob", 1}}, {{"alice", 2, 8192, {}, {}}, {"carol", 1, 5000, {}, {}}}});

    const auto response = ask(protocol::DescribeUserScramCredentialsRequest{});

    const decltype(response.results) expected{
        {"alice", WireError::none, {}, {{1, 4096}, {2, 8192}}},
        {"carol", WireError::none, {}, {{1, 5000}}}};
    EXPECT_EQ(response.results, expected);
}

TEST_F(AdminApisTest, StoresNothingForAUserThatIsListedTwice) {
    const auto response =
        ask(Credentials{{}, {{"alice", 1, 4096, {}, {}}, {"alice", 2, 4096, {}, {}}}});

    EXPECT_EQ(response.results.at(0).error_code, WireError::duplicate_resource);
    EXPECT_TRUE(ask(protocol::DescribeUserScramCredentialsRequest{}).results.empty());
}

TEST_F(AdminApisTest, AlterConfigsResetsTheSettingsThatItDoesNotList) {
    const metadata::ConfigResource orders{ConfigResourceType::topic, "orders"};
    lab_.create(client_, orders.name, 1);
    ASSERT_EQ(replace(orders, {{"retention.bytes", "1000"}}), WireError::none);

    replace(orders, {{"retention.ms", "5000"}});

    EXPECT_EQ(setting(orders, "retention.ms").value, "5000");
    EXPECT_EQ(setting(orders, "retention.bytes").value, "-1");
}

TEST_F(AdminApisTest, AlterConfigsCannotDropTheMinIsrOfTheCluster) {
    EXPECT_EQ(replace({ConfigResourceType::broker, ""}, {}), WireError::invalid_config);
}

TEST_F(AdminApisTest, ADynamicBrokerSettingAppliesToExistingTopics) {
    lab_.create(client_, "orders", 1);
    ASSERT_EQ(lab_.produce(client_, "orders", 0, 2000), WireError::none);

    replace({ConfigResourceType::broker, "1"}, {{"message.max.bytes", "1000"}});

    EXPECT_EQ(lab_.produce(client_, "orders", 0, 2000), WireError::message_too_large);
}

TEST_F(AdminApisTest, AGroupSettingOverridesThatOfTheBroker) {
    ASSERT_EQ(setting(group_, session_).value, "30000");

    replace(group_, {{session_, "6000"}});

    EXPECT_EQ(setting(group_, session_).value, "6000");
    EXPECT_EQ(setting(group_, session_).config_source, protocol::ConfigSource::dynamic_group);
}

TEST_F(AdminApisTest, RejectsGroupSettingsBeyondTheLimitsOfTheBroker) {
    EXPECT_EQ(replace(group_, {{session_, "5999"}}), WireError::invalid_config);
    EXPECT_EQ(replace(group_, {{session_, "60001"}}), WireError::invalid_config);
    EXPECT_EQ(replace(group_, {{session_, "7000"}, {"consumer.heartbeat.interval.ms", "7000"}}),
              WireError::invalid_config);
}

TEST_F(AdminApisTest, ListsTheResourcesOfTheRequestedTypes) {
    lab_.create(client_, "orders", 1);
    replace(group_, {{session_, "6000"}});
    replace({ConfigResourceType::client_metrics, "shop"}, {{"match", "client_id=shop.*"}});

    const auto response = ask(protocol::ListConfigResourcesRequest{
        {ConfigResourceType::client_metrics, group_.type, group_.type}});

    const decltype(response.config_resources) expected{{"shop", ConfigResourceType::client_metrics},
                                                       {group_.name, group_.type}};
    EXPECT_EQ(response.config_resources, expected);
}

TEST_F(AdminApisTest, AcceptsAMoveToTheDirectoryThatHasTheReplica) {
    lab_.create(client_, "orders", 1);
    protocol::AlterReplicaLogDirsRequest request;
    for (const std::string& path : {lab_.reactor(0).config().log_directory, std::string("/other")})
        request.dirs.push_back({path, {{"orders", {PartitionIndex(0), PartitionIndex(1)}}}});

    const auto results = ask(request).results;

    EXPECT_EQ(results.at(0).partitions.at(0).error_code, WireError::none);
    EXPECT_EQ(results.at(0).partitions.at(1).error_code, WireError::unknown_topic_or_partition);
    EXPECT_EQ(results.at(1).partitions.at(0).error_code, WireError::log_dir_not_found);
}

TEST_F(AdminApisTest, RejectsEachAclWithoutAnAuthorizer) {
    protocol::CreateAclsRequest request;
    request.creations.resize(2);

    EXPECT_EQ(ask(request).results.at(1).error_code, WireError::security_disabled);
}

}  // namespace
}  // namespace glasslog::broker::test

// Logins, ACLs and limits of a whole broker. tests/system/security compares every API with Kafka.

#include "core/base/encoding/base64.hpp"
#include "core/base/security/sha2.hpp"
#include "core/protocol/api_list.hpp"
#include "tests/core/broker/broker_lab.hpp"

#include <gtest/gtest.h>

namespace glasslog::broker {
namespace {

using protocol::WireError;

class SecureBrokerTest : public testing::Test {
protected:
    SecureBrokerTest() { lab_.create(admin_, "orders", 1); }

    static ListenerSecurity sasl() {
        ListenerSecurity listener{.mechanisms = {"PLAIN", "SCRAM-SHA-256"},
                                  .session_max = Duration::seconds(100)};
        for (const char* user : {"admin", "alice", "bob"})
            listener.passwords.emplace(user, user);
        return listener;
    }

    rpc::Client& log_in(const std::string& user) {
        return lab_.connect_as({"PLAIN", user, Secret(user)});
    }

    template <typename Request>
    typename Request::Response ask(rpc::Client& client, Request request) {
        auto response = lab_.ask<typename Request::Response>(client, std::move(request));
        lab_.run_for(Duration::milliseconds(100));
        return std::move(response).value();
    }

    bool is_served(rpc::Client& client) {
        return lab_.ask<protocol::MetadataResponse>(client, protocol::MetadataRequest())
            .has_value();
    }

    void allow_alice(AclOperation operation, ResourceType type, const std::string& name) {
        const protocol::CreateAclsRequest::Creation acl{static_cast<std::int8_t>(type),
                                                        name,
                                                        3,
                                                        "User:alice",
                                                        "*",
                                                        static_cast<std::int8_t>(operation),
                                                        3};
        ASSERT_EQ(ask(admin_, protocol::CreateAclsRequest{{acl}}).results.at(0).error_code,
                  WireError::none);
    }

    void set(const std::string& key, const std::string& value) {
        protocol::IncrementalAlterConfigsRequest request;
        request.resources = {{protocol::ConfigResourceType::broker,
                              "1",
                              {{key, protocol::ConfigOperation::set, value}}}};
        ASSERT_EQ(ask(admin_, request).responses.at(0).error_code, WireError::none);
    }

    test::BrokerLab lab_{
        1,
        {{"authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"},
         {"super.users", "User:admin"},
         {"offsets.topic.num.partitions", "1"},
         {"offsets.topic.replication.factor", "1"},
         {"delegation.token.secret.key", "key"}},
        sasl()};
    rpc::Client& admin_ = log_in("admin");
    rpc::Client& alice_ = log_in("alice");
};

TEST_F(SecureBrokerTest, ARevokedRightEndsAlsoInAFetchSession) {
    lab_.produce(admin_, "orders", 0, 10);
    allow_alice(AclOperation::read, ResourceType::topic, "orders");
    protocol::FetchRequest fetch = test::fetch_request({"orders", {0}});
    fetch.session_epoch = 0;
    const auto first = ask(alice_, fetch);
    ASSERT_GT(test::record_bytes(first), 0U);

    ask(admin_, protocol::DeleteAclsRequest{{{1, {}, 1, {}, {}, 1, 1}}});
    const auto next =
        ask(alice_, protocol::FetchRequest{.session_id = first.session_id, .session_epoch = 1});

    EXPECT_EQ(next.responses.at(0).partitions.at(0).error_code,
              WireError::topic_authorization_failed);
    EXPECT_EQ(lab_.produce(alice_, "orders", 0, 10), WireError::topic_authorization_failed);
}

TEST_F(SecureBrokerTest, ARequestIsCarriedOutOnlyForItsAllowedEntries) {
    allow_alice(AclOperation::create, ResourceType::topic, "mine");

    const auto created =
        ask(alice_, protocol::CreateTopicsRequest{{{"other", 1, 1}, {"mine", 1, 1}}});

    EXPECT_EQ(created.topics.size(), 2U);
    EXPECT_NE(lab_.reactor().image().find_topic("mine"), nullptr);
    EXPECT_EQ(lab_.reactor().image().find_topic("other"), nullptr);
}

TEST_F(SecureBrokerTest, OnlyNodesChangeTheMetadataOfTieredStorage) {
    constexpr WireError denied = WireError::topic_authorization_failed;
    const std::string topic = "__remote_log_metadata";
    lab_.create(admin_, topic, 1);
    const Uuid id = lab_.reactor().image().find_topic(topic)->id;
    allow_alice(AclOperation::all, ResourceType::topic, "*");
    allow_alice(AclOperation::remove, ResourceType::cluster, "kafka-cluster");

    const auto grown = ask(alice_, protocol::CreatePartitionsRequest{.topics = {{topic, 2}}});
    const auto cut =
        ask(alice_,
            protocol::DeleteRecordsRequest{.topics = {{topic, {{PartitionIndex(0), Offset(0)}}}}});
    const auto deleted =
        ask(alice_, protocol::DeleteTopicsRequest{.topics = {{topic}, {std::nullopt, id}}});

    EXPECT_EQ(grown.results.at(0).error_code, denied);
    EXPECT_EQ(cut.topics.at(0).partitions.at(0).error_code, denied);
    EXPECT_EQ(deleted.responses.at(0).error_code, denied);
    EXPECT_EQ(deleted.responses.at(1).error_code, denied);
    EXPECT_EQ(lab_.produce(alice_, topic, 0, 10), denied);
    allow_alice(AclOperation::cluster_action, ResourceType::cluster, "kafka-cluster");
    EXPECT_EQ(lab_.produce(alice_, topic, 0, 10), WireError::none);
}

TEST_F(SecureBrokerTest, TooManyDeniedEntriesCloseTheConnection) {
    protocol::DeleteTopicsRequest request;
    request.topics.assign(Access::removed_count_max, {"orders"});
    EXPECT_EQ(ask(alice_, request).responses.size(), request.topics.size());

    request.topics.push_back({"orders"});

    EXPECT_FALSE(lab_.ask<protocol::DeleteTopicsResponse>(alice_, request).has_value());
}

TEST_F(SecureBrokerTest, ARenewalDoesNotRevealThePasswordOfAnotherUser) {
    const auto renew_as_admin = [this](const std::string& password) {
        rpc::Client& bob = log_in("bob");
        ask(bob, protocol::SaslHandshakeRequest{"PLAIN"});
        const std::string token = std::string("\0admin\0", 7) + password;
        return ask(bob, protocol::SaslAuthenticateRequest{Bytes::copy_of(as_bytes(token))});
    };

    EXPECT_EQ(renew_as_admin("admin"), renew_as_admin("wrong"));
}

TEST_F(SecureBrokerTest, OnlyTheOwnerAndTheRenewersCanRenewAToken) {
    const auto token = ask(admin_, protocol::CreateDelegationTokenRequest{"User", "alice"});
    const auto renew = [&](rpc::Client& client) {
        return ask(client, protocol::RenewDelegationTokenRequest{token.hmac}).error_code;
    };

    EXPECT_EQ(renew(admin_), WireError::delegation_token_owner_mismatch);
    EXPECT_EQ(renew(alice_), WireError::none);
    ask(alice_, protocol::ExpireDelegationTokenRequest{token.hmac, -1});
    EXPECT_EQ(renew(alice_), WireError::delegation_token_not_found);
}

TEST_F(SecureBrokerTest, NoListNamesAHiddenTopic) {
    lab_.create(admin_, "mine", 1);
    allow_alice(AclOperation::describe, ResourceType::topic, "mine");

    const auto all = ask(alice_, protocol::MetadataRequest());
    const auto page =
        ask(alice_, protocol::DescribeTopicPartitionsRequest{.response_partition_limit = 1});

    EXPECT_EQ(all.topics.size(), 1U);
    EXPECT_EQ(page.topics.size(), 1U);
    EXPECT_FALSE(page.next_cursor.has_value());
}

TEST_F(SecureBrokerTest, OffsetFetchOmitsNoRequestedTopic) {
    ask(admin_, protocol::FindCoordinatorRequest{.coordinator_keys = {"g"}});
    lab_.run_for(Duration::seconds(1));
    protocol::OffsetFetchRequest request{.groups = {{.group_id = "g"}}};
    request.groups.back().topics.emplace().push_back({"", Uuid(), {PartitionIndex(0)}});

    EXPECT_EQ(ask(admin_, request).groups.at(0).topics.size(), 1U);
}

TEST_F(SecureBrokerTest, AClientRenewsItsSessionOnTheSameConnection) {
    for (int i = 0; i < 10; ++i) {
        ASSERT_TRUE(is_served(alice_));
        lab_.run_for(Duration::seconds(i * 30));
    }

    EXPECT_EQ(lab_.reactor().server().counters().accepted_count, 2U);
    EXPECT_GT(lab_.reactor()
                  .server()
                  .counters()
                  .request_times.at(protocol::SaslHandshakeRequest::key)
                  .count,
              5U);
}

TEST_F(SecureBrokerTest, ADelegationTokenStandsForItsOwnerUntilItExpires) {
    allow_alice(AclOperation::write, ResourceType::topic, "orders");
    const auto token =
        ask(alice_, protocol::CreateDelegationTokenRequest{.max_lifetime_ms = 50'000});
    const runtime::Credentials login{"SCRAM-SHA-256",
                                     token.token_id,
                                     Secret(encode_base64(token.hmac.view())),
                                     true};
    rpc::Client& worker = lab_.connect_as(login);
    rpc::Client& bob = log_in("bob");

    EXPECT_EQ(lab_.produce(worker, "orders", 0, 10), WireError::none);
    EXPECT_EQ(ask(worker, protocol::CreateDelegationTokenRequest()).error_code,
              WireError::delegation_token_request_not_allowed);
    EXPECT_EQ(ask(bob, protocol::RenewDelegationTokenRequest{token.hmac}).error_code,
              WireError::delegation_token_owner_mismatch);
    EXPECT_TRUE(ask(bob, protocol::DescribeDelegationTokenRequest()).tokens.empty());
    EXPECT_EQ(ask(alice_, protocol::DescribeDelegationTokenRequest()).tokens.at(0).hmac,
              token.hmac);
    lab_.run_for(Duration::seconds(50));
    EXPECT_FALSE(is_served(worker));
    EXPECT_FALSE(is_served(lab_.connect_as(login)));
}

TEST_F(SecureBrokerTest, AConnectionEndsWithItsDelegationToken) {
    for (const std::int64_t period_ms : {-1, 50}) {
        const auto token = ask(alice_, protocol::CreateDelegationTokenRequest());
        rpc::Client& worker = lab_.connect_as(
            {"SCRAM-SHA-256", token.token_id, Secret(encode_base64(token.hmac.view())), true});
        ASSERT_TRUE(is_served(worker));

        ask(alice_, protocol::ExpireDelegationTokenRequest{token.hmac, period_ms});

        EXPECT_FALSE(is_served(worker)) << period_ms;
    }
}

TEST_F(SecureBrokerTest, AConnectionOutlivesItsPasswordButNotItsUser) {
    using Alter = protocol::AlterUserScramCredentialsRequest;
    const auto set_password = [this](std::string_view password) {
        const Bytes salt = Bytes::copy_of(as_bytes("salt"));
        const Bytes salted =
            Bytes::from(pbkdf2(Sha2::sha256, {as_bytes(password), salt.view(), 4096}));
        ask(admin_, Alter{.upsertions = {{"carol", 1, 4096, salt, salted}}});
    };
    set_password("old");
    rpc::Client& carol = lab_.connect_as({"SCRAM-SHA-256", "carol", Secret("old")});
    ASSERT_TRUE(is_served(carol));
    set_password("new");
    ASSERT_TRUE(is_served(carol));

    ask(admin_, Alter{.deletions = {{"carol", 1}}});

    EXPECT_FALSE(is_served(carol));
}

TEST_F(SecureBrokerTest, AfterManyWrongPasswordsTheRightOneWaitsButWorks) {
    for (int i = 0; i < 30; ++i)
        ASSERT_FALSE(is_served(lab_.connect_as({"PLAIN", "bob", Secret("guess")})));
    const Instant before = lab_.now();

    EXPECT_TRUE(is_served(log_in("bob")));

    EXPECT_GT(lab_.now() - before, Duration::seconds(3));
}

TEST_F(SecureBrokerTest, AUserGetsItsShareOfTheConnectionsThatAnotherHasUsedUp) {
    set("max.connections", "24");
    const auto count_served = [this](const std::string& user) {
        int count = 0;
        for (int i = 0; i < 30; ++i)
            count += is_served(log_in(user)) ? 1 : 0;
        return count;
    };
    ASSERT_LT(count_served("bob"), 24);

    EXPECT_EQ(count_served("alice"), 2);

    lab_.run_for(Duration::seconds(1));
    EXPECT_EQ(lab_.reactor().server().member_count(), 24U);
    EXPECT_TRUE(is_served(admin_));
}

TEST_F(SecureBrokerTest, AListenerHasItsOwnLimit) {
    set("listener.name.sasl_plaintext.max.connections", "2");

    EXPECT_TRUE(is_served(alice_));
    EXPECT_FALSE(is_served(log_in("bob")));
}

TEST_F(SecureBrokerTest, ConnectionsBeyondTheRateAreAcceptedLate) {
    set("max.connection.creation.rate", "1");
    const Instant before = lab_.now();

    for (int i = 0; i < 20; ++i)
        ASSERT_TRUE(is_served(log_in("bob")));

    EXPECT_GT(lab_.now() - before, Duration::seconds(8));
}

}  // namespace
}  // namespace glasslog::broker

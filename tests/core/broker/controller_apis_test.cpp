// Responses on a controller's listener. Node 1 is the only voter.

#include "core/broker/controller_apis.hpp"

#include "core/protocol/codec/codec.hpp"
#include "tests/core/metadata/service_lab.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace glasslog::broker {
namespace {

using protocol::WireError;
using testing::ElementsAre;

class ControllerApisTest : public testing::Test {
protected:
    ControllerApisTest()
        : started_(lab_.start()), apis_(lab_.runtime(), lab_.service(), config_, "cluster") {
        EXPECT_TRUE(started_);
    }

    // Listens as CONTROLLER at port 9000 + id, as SECOND at 9500 + id.
    void register_controller(int id) {
        using Response = protocol::ControllerRegistrationResponse;
        protocol::ControllerRegistrationRequest request;
        request.controller_id = NodeId(id);
        const auto port = static_cast<std::uint16_t>(9000 + id);
        request.listeners.push_back({"CONTROLLER", "host", port, 0});
        request.listeners.push_back({"SECOND", "host", static_cast<std::uint16_t>(port + 500), 0});
        request.features = metadata::test::registration_of(NodeId(id), 1, {}).features;
        const auto answer = lab_.await<Response>([&](auto done) {
            lab_.service().handle<Response>(request, protocol::Version(0), std::move(done));
        });
        ASSERT_TRUE(answer.has_value());
        ASSERT_EQ(answer->error_code, WireError::none);
    }

    std::vector<std::pair<NodeId, std::int32_t>> describe(const std::string& listener) {
        const protocol::Version version(1);
        protocol::DescribeClusterRequest request;
        request.endpoint_type = protocol::EndpointType::controllers;
        std::vector<std::pair<NodeId, std::int32_t>> nodes;
        const bool is_taken = apis_.serve(
            {request.key, version, {}, listener},
            protocol::encode(request, version).flatten(),
            [&](const Payload& body) {
                const auto answer =
                    protocol::decode<protocol::DescribeClusterResponse>(body.flatten(), version);
                ASSERT_TRUE(answer.has_value());
                EXPECT_EQ(answer->controller_id, NodeId(1));
                for (const auto& node : answer->brokers)
                    nodes.emplace_back(node.broker_id, node.port);
            });
        EXPECT_TRUE(is_taken);
        return nodes;
    }

    metadata::test::ServiceLab lab_;
    Config config_;
    bool started_;
    ControllerApis apis_;
};

// KIP-919: a controller that is not a voter is registered too.
TEST_F(ControllerApisTest, DescribesAllRegisteredControllers) {
    register_controller(1);
    register_controller(3);

    EXPECT_THAT(describe("CONTROLLER"),
                ElementsAre(std::pair(NodeId(1), 9001), std::pair(NodeId(3), 9003)));
    EXPECT_THAT(describe("SECOND"),
                ElementsAre(std::pair(NodeId(1), 9501), std::pair(NodeId(3), 9503)));
    EXPECT_THAT(describe("OTHER"), ElementsAre());
}

TEST_F(ControllerApisTest, DescribesTheVotersBeforeAnyControllerIsRegistered) {
    EXPECT_THAT(describe("CONTROLLER"), ElementsAre(std::pair(NodeId(1), 9093)));
}

class RestartedControllerTest : public testing::Test {
protected:
    // Leaves a snapshot in which ana may describe the cluster, and a log that revokes the right.
    RestartedControllerTest() {
        config_.security.authorizer = metadata::AuthorizerOptions{.super_users = {"User:root"}};
        lab_.has_authorizer = true;
        lab_.snapshot_after_bytes = 1;
        EXPECT_TRUE(lab_.start());
        finish_snapshot();
        add_acl(protocol::Permission::allow);
        finish_snapshot();
        lab_.crash(std::nullopt);
        lab_.snapshot_after_bytes.reset();
        EXPECT_TRUE(lab_.start());
        add_acl(protocol::Permission::deny);
        lab_.crash(std::nullopt);
        EXPECT_TRUE(lab_.begin_start());
        apis_.emplace(lab_.runtime(), lab_.service(), config_, "cluster");
    }

    // A commit begins a snapshot only if no other is being written.
    void finish_snapshot() {
        lab_.lab().run_until([] { return false; }, Duration::seconds(1));
    }

    void add_acl(protocol::Permission permission) {
        using Response = protocol::CreateAclsResponse;
        protocol::CreateAclsRequest request;
        auto& acl = request.creations.emplace_back();
        acl.resource_type = static_cast<std::int8_t>(ResourceType::cluster);
        acl.resource_name = protocol::cluster_resource;
        acl.resource_pattern_type = static_cast<std::int8_t>(protocol::PatternType::literal);
        acl.principal = "User:ana";
        acl.host = "*";
        acl.operation = static_cast<std::int8_t>(AclOperation::describe);
        acl.permission_type = static_cast<std::int8_t>(permission);
        const auto answer = lab_.await<Response>([&](auto done) {
            lab_.service().handle<Response>(request, protocol::Version(3), std::move(done));
        });
        ASSERT_TRUE(answer.has_value());
        ASSERT_EQ(answer->results.at(0).error_code, WireError::none);
    }

    bool is_ana_allowed() {
        const Access access({.authorizer = apis_->authorizer()}, ana_);
        return access.may(AclOperation::describe, AclResource::cluster());
    }

    metadata::test::ServiceLab lab_;
    Config config_;
    std::optional<ControllerApis> apis_;
    const Requester ana_{"User:ana"};
};

TEST_F(RestartedControllerTest, JudgesNoClientByTheAclsOfItsSnapshot) {
    const protocol::ApiKey describe = protocol::DescribeQuorumRequest::key;

    lab_.lab().run_until([&] { return is_ana_allowed(); }, Duration::seconds(10));

    ASSERT_TRUE(is_ana_allowed()) << "the image is that of the snapshot";
    EXPECT_FALSE(apis_->can_authorize(describe, ana_));
    EXPECT_TRUE(apis_->can_authorize(describe, {"User:root"}));
    EXPECT_TRUE(apis_->can_authorize(protocol::VoteRequest::key, ana_));

    lab_.lab().run_until([&] { return apis_->can_authorize(describe, ana_); },
                         Duration::seconds(10));

    EXPECT_TRUE(apis_->can_authorize(describe, ana_));
    EXPECT_FALSE(is_ana_allowed());
}

}  // namespace
}  // namespace glasslog::broker

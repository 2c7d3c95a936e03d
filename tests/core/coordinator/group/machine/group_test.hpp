#pragma once

// The fixture of tests with one group. A test fails if a check of the lab has failed.

#include "tests/core/coordinator/group/machine/group_lab.hpp"

#include <gtest/gtest.h>

namespace glasslog::coordinator::test {

class GroupTest : public testing::Test {
protected:
    void TearDown() override { EXPECT_EQ(lab.violation(), ""); }

    WireError heartbeat(const std::string& member, std::int32_t generation) {
        return lab.error_of(protocol::HeartbeatRequest{"g", generation, member});
    }

    WireError commit(const std::string& member,
                     std::int32_t generation,
                     Offset offset = Offset(5)) {
        return lab.error_of(commit_request(member, generation, offset));
    }

    protocol::JoinGroupResponse joined(Token token) const {
        return lab.result<protocol::JoinGroupResponse>(token);
    }

    static protocol::JoinGroupRequest join_without_topics(const std::string& instance,
                                                          std::size_t bytes = 10) {
        protocol::JoinGroupRequest join = join_request("", instance);
        join.protocols[0].metadata = Bytes::from(std::vector<std::uint8_t>(bytes));
        return join;
    }

    // A stable classic group in generation 1, whose leader is `first`.
    void form_pair() {
        first = lab.new_member();
        second = lab.new_member();
        lab.rebalance({first, second});
    }

    GroupLab lab;
    std::string first;
    std::string second;
};

}  // namespace glasslog::coordinator::test

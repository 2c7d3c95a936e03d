#pragma once

// The commands that a client can send in place of the length of its first frame: `echo srvr | nc
// zoo 2181`. The texts have ZooKeeper's form, because scripts and monitors parse them.

#include "core/runtime/trace.hpp"
#include "core/zookeeper/member/member.hpp"
#include "core/zookeeper/server/config.hpp"

namespace glasslog::zookeeper {

// What the texts need besides the member. Only the leader has followers.
struct ServerFacts {
    Instant now;
    WallTime wall;
    bool is_observer = false;
    std::int64_t learner_count = 0;  // followers and observers that fetch
    std::int64_t synced_follower_count = 0;
    std::int64_t log_bytes = 0;  // since the last snapshot
    runtime::DamageCounters damage = {};
};

bool is_four_letter_word(std::string_view text);

// `srst` and `crst` reset counters of the member. Lists are cut at 16 MiB.
std::string answer_word(std::string_view word,
                        Member& member,
                        const Config& config,
                        const ServerFacts& facts);

}  // namespace glasslog::zookeeper

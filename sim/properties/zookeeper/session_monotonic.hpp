#pragma once

// Z5 "session_monotonic": the zxids in the replies to one session never decrease, also when the
// client changes servers. Its writes are committed in the order in which it sent them, each at
// most once.

#include "sim/properties/zookeeper/tree_model.hpp"

#include <fmt/format.h>

namespace glasslog::sim::zk {

// For one session.
class SessionMonotonic {
public:
    std::optional<std::string> see_reply(const Reply& reply) {
        if (reply.zxid < seen_)
            return fmt::format("the reply to {} has zxid {}, but the client has seen {}",
                               name(reply.op),
                               hex(reply.zxid),
                               hex(seen_));
        seen_ = reply.zxid;
        return std::nullopt;
    }

    // xid: of a write that is committed. Clients number their requests in increasing order.
    std::optional<std::string> see_committed(std::int32_t xid) {
        if (xid <= committed_xid_)
            return fmt::format("request {} is committed after request {}", xid, committed_xid_);
        committed_xid_ = xid;
        return std::nullopt;
    }

private:
    Zxid seen_;
    std::int32_t committed_xid_ = 0;
};

}  // namespace glasslog::sim::zk

#include "core/zookeeper/member/expiry.hpp"

namespace glasslog::zookeeper {

Instant Expiry::restart(SessionId session, Instant now, Duration timeout) {
    // The end is rounded up. A client relies on the whole timeout to stop using its locks; if the
    // session ended earlier, another client could get them while it still does.
    // `Member::restart_timeout` asserts it.
    const std::int64_t ticks = (now + timeout).nanoseconds() / tick_.nanoseconds() + 1;
    return deadlines_[session] = Instant() + tick_ * ticks;
}

void Expiry::postpone(Duration time) {
    for (auto& [session, deadline] : deadlines_)
        deadline = deadline + tick_ * (time.nanoseconds() / tick_.nanoseconds() + 1);
}

std::vector<SessionId> Expiry::take_expired(Instant now) {
    std::vector<SessionId> expired;
    for (const auto& [session, deadline] : deadlines_) {
        if (deadline <= now) expired.push_back(session);
    }
    for (const SessionId session : expired)
        remove(session);
    return expired;
}

}  // namespace glasslog::zookeeper

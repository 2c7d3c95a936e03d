#pragma once

// Shares: what one reactor has for share groups: the partitions that it leads, its share
// coordinators, and the fetches of its connections. Reactor 0 also has the sessions of the broker.

#include "core/broker/handlers/share/share_sessions.hpp"
#include "core/coordinator/share/driver/share_leaders.hpp"
#include "core/coordinator/share/driver/state_service.hpp"

namespace glasslog::broker {

class Reactor;

class Shares {
public:
    // The reactor must already have its replicas.
    explicit Shares(Reactor& reactor);

    void apply(const metadata::ImagePtr& image);
    void stop();

    using Visited = Expected<ShareTicket, protocol::WireError>;

    // ShareSessions::visit, from any reactor. If this one is overloaded, `done` is destroyed.
    void visit_session(ShareVisit visit, UniqueFunction<void(Visited)> done);
    void close_session(ShareMember member, ShareOpening opening);

    // A connection of this reactor has closed.
    void closed(std::uint64_t connection);

    // Until unwatch(), calls `ended` when the session ends or is opened again. `fetch` is any
    // number that no other fetch of this reactor has.
    void watch(ShareOpening opening, std::uint64_t fetch, UniqueFunction<void()> ended);

    void unwatch(ShareOpening opening, std::uint64_t fetch) { watchers_.erase({opening, fetch}); }

    coordinator::share::StateService& coordinators() { return coordinators_; }

    coordinator::share::StateChannel& channel() { return channel_; }

    coordinator::share::ShareLeaders& leaders() { return leaders_; }

    trace::LimitUse session_use() const { return sessions_.use(); }

private:
    void change_sessions(UniqueFunction<void(ShareSessions&)> change);
    void announce_endings();
    void end_here(const ShareEnding& ending);

    Reactor& reactor_;
    coordinator::share::StateService coordinators_;
    coordinator::share::StateChannel channel_;
    coordinator::share::LetterWriter letters_;
    coordinator::share::ShareLeaders leaders_;
    ShareSessions sessions_;
    std::set<std::uint64_t> openers_;  // the connections that have opened a session
    std::map<std::pair<ShareOpening, std::uint64_t>, UniqueFunction<void()>> watchers_;
};

// False until the feature share.version is 1.
bool has_share_groups(const Reactor& reactor);

inline constexpr const char* share_groups_disabled =
    "Share groups are disabled. They need the feature share.version=1.";

}  // namespace glasslog::broker

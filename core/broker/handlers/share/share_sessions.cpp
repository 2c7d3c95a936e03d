#include "core/broker/handlers/share/share_sessions.hpp"

namespace glasslog::broker {

using protocol::WireError;

Expected<ShareTicket, WireError> ShareSessions::visit(const ShareVisit& visit) {
    Session& session = *TRY(visit.epoch == opens_session ? open(visit) : resume(visit));
    ShareTicket ticket{session.id, session.opening};
    if (!visit.is_fetch) return ticket;
    session.fetchers.insert(visit.from.reactor);
    if (!update_partitions(session, visit)) {
        close(visit.member, session.opening);
        return Unexpected{WireError::share_session_limit_reached};
    }
    ticket.partitions.assign(session.partitions.begin(), session.partitions.end());
    ticket.revision = session.revision;
    ticket.turn = session.turn++;
    return ticket;
}

ShareSessions::Found ShareSessions::open(const ShareVisit& visit) {
    if (!counts_.use_of(visit.tenant).may_grow(use().max) && !sessions_.contains(visit.member))
        return Unexpected{WireError::share_session_limit_reached};
    const ShareOpening opening = ++last_opening_;
    const auto [at, is_new] =
        sessions_.try_emplace(visit.member,
                              Session{coordinator::share::SessionId(opening), visit.tenant});
    Session& session = at->second;
    if (is_new) {
        counts_.add(session.tenant, 1);
    } else {
        // The client may never read the response to a fetch that still waits from the session's
        // former opening, so that fetch must end.
        endings_.push_back({visit.member.group, session.id, session.opening, session.fetchers});
        by_opener_.erase({session.opener, visit.member});
        entries_.add(session.tenant, -std::ssize(std::exchange(session.partitions, {})));
    }
    session.opening = opening;
    session.opener = visit.from;
    session.next_epoch = 1;
    by_opener_.emplace(visit.from, visit.member);
    return &session;
}

ShareSessions::Found ShareSessions::resume(const ShareVisit& visit) {
    const auto found = sessions_.find(visit.member);
    if (found == sessions_.end()) return Unexpected{WireError::share_session_not_found};
    Session& session = found->second;
    if (visit.epoch == closes_session) return &session;
    if (visit.epoch != session.next_epoch)
        return Unexpected{WireError::invalid_share_session_epoch};
    session.next_epoch = visit.epoch == INT32_MAX ? 1 : visit.epoch + 1;
    return &session;
}

// Returns false if this session, or its tenant, would have too many partitions.
bool ShareSessions::update_partitions(Session& session, const ShareVisit& visit) {
    constexpr std::int64_t entry_count_max = 1'000'000;  // about 64 MiB
    const std::int64_t before = session.entry_count();
    const std::size_t count = session.partitions.size();
    session.partitions.insert(visit.added.begin(), visit.added.end());
    if (session.partitions.size() > count) ++session.revision;
    session.used.insert(visit.added.begin(), visit.added.end());
    for (const replication::PartitionId& partition : visit.forgotten)
        session.partitions.erase(partition);
    const std::int64_t growth = session.entry_count() - before;
    entries_.add(session.tenant, growth);
    return session.used.size() <= session_partitions_max &&
           (growth <= 0 || entries_.use_of(session.tenant).may_grow(entry_count_max));
}

void ShareSessions::close(const ShareMember& member, ShareOpening opening) {
    const auto found = sessions_.find(member);
    if (found == sessions_.end() || found->second.opening != opening) return;
    Session& session = found->second;
    counts_.add(session.tenant, -1);
    entries_.add(session.tenant, -session.entry_count());
    by_opener_.erase({session.opener, member});
    endings_.push_back(
        {member.group, session.id, opening, std::move(session.fetchers), std::move(session.used)});
    sessions_.erase(found);
}

void ShareSessions::close_all(const ShareConnection& connection) {
    for (auto next = by_opener_.lower_bound({connection, {}});
         next != by_opener_.end() && next->first == connection;) {
        const ShareMember member = (next++)->second;
        close(member, sessions_.at(member).opening);
    }
}

}  // namespace glasslog::broker

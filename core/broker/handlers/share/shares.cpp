#include "core/broker/handlers/share/shares.hpp"

#include "core/broker/handlers/auto_create.hpp"
#include "core/broker/reactor.hpp"
#include "core/metadata/image/features.hpp"
#include "core/runtime/rare_paths.hpp"

namespace glasslog::broker {
namespace {

constexpr ReactorId reactor_of_sessions{0};

}  // namespace

Shares::Shares(Reactor& reactor)
    : reactor_(reactor),
      coordinators_(
          reactor.runtime(), reactor.config().node_id, reactor.replicas(), reactor.config().groups),
      channel_(reactor.runtime(),
               reactor.config().replication_listener,
               [&reactor] { prepare_internal_topic(reactor, share_state_topic); }),
      letters_(reactor.runtime(),
               reactor.replicas(),
               {reactor.config().node_id,
                reactor.config().properties,
                reactor.config().replication_listener,
                [&reactor](const std::string& name) { create_dead_letter_topic(reactor, name); }}),
      leaders_(reactor.runtime(), reactor.replicas(), channel_, letters_, reactor.config().groups),
      sessions_(static_cast<std::size_t>(reactor.config().groups.share.session_count_max)) {}

void Shares::apply(const metadata::ImagePtr& image) {
    coordinators_.apply(image);
    channel_.apply(image);
    letters_.apply(image);
    leaders_.apply(image);
}

void Shares::stop() {
    leaders_.stop();
    coordinators_.stop();
}

void Shares::visit_session(ShareVisit visit, UniqueFunction<void(Visited)> done) {
    if (visit.epoch == opens_session) openers_.insert(visit.from.id);
    auto work = [visit = std::move(visit)](Reactor& there, AnswerDone<Visited> reply) {
        Visited visited = there.shares().sessions_.visit(visit);
        trace::note_use(there.runtime(),
                        trace::Limit::share_sessions,
                        there.shares().session_use());
        if (!visited && visited.error() == protocol::WireError::share_session_limit_reached)
            trace::note_hit(there.runtime(), trace::Limit::share_sessions, visit.tenant);
        // A member sees this when the connection that opened its session has been closed.
        if (visited && visit.epoch > opens_session &&
            is_forced(there.runtime(), runtime::RarePath::dropped_share_session)) {
            there.shares().sessions_.close(visit.member, visited->opening);
            visited = Unexpected{protocol::WireError::share_session_not_found};
        }
        there.shares().announce_endings();
        reply(std::move(visited));
    };
    reactor_.ask<Visited>(reactor_of_sessions, std::move(work), std::move(done));
}

void Shares::close_session(ShareMember member, ShareOpening opening) {
    change_sessions([member = std::move(member), opening](ShareSessions& sessions) {
        sessions.close(member, opening);
    });
}

void Shares::closed(std::uint64_t connection) {
    if (openers_.erase(connection) == 0) return;
    const ShareConnection opener{reactor_.runtime().reactor, connection};
    change_sessions([opener](ShareSessions& sessions) { sessions.close_all(opener); });
}

// Takes effect before a later visit_session() of this reactor.
void Shares::change_sessions(UniqueFunction<void(ShareSessions&)> change) {
    auto work = [change = std::move(change)](Reactor& there) mutable {
        change(there.shares().sessions_);
        there.shares().announce_endings();
    };
    if (reactor_.runtime().reactor == reactor_of_sessions) return work(reactor_);
    reactor_.tell(reactor_of_sessions, std::move(work));
}

void Shares::announce_endings() {
    for (const ShareEnding& ending : sessions_.take_endings()) {
        for (const ReactorId fetcher : ending.fetchers)
            reactor_.tell(fetcher, [ending](Reactor& there) { there.shares().end_here(ending); });
    }
}

// Each reactor that has fetched releases the locks itself, because its messages to a leader arrive
// in order. Otherwise a fetch that is under way could acquire records after the release, and nobody
// would get them until their locks expire.
void Shares::end_here(const ShareEnding& ending) {
    for (auto next = watchers_.lower_bound({ending.opening, 0});
         next != watchers_.end() && next->first.first == ending.opening;
         next = watchers_.lower_bound({ending.opening, 0}))
        watchers_.extract(next).mapped()();
    std::map<ReactorId, std::vector<coordinator::share::ShareKey>> by_owner;
    for (const replication::PartitionId& partition : ending.released) {
        const ReactorId owner =
            replication::reactor_of(partition, reactor_.runtime().reactor_count);
        by_owner[owner].push_back({ending.group, partition.topic, partition.index});
    }
    for (auto& [owner, own] : by_owner) {
        reactor_.tell(owner, [session = ending.session, keys = std::move(own)](Reactor& there) {
            for (const coordinator::share::ShareKey& key : keys)
                there.shares().leaders().end_session(key, session);
        });
    }
}

void Shares::watch(ShareOpening opening, std::uint64_t fetch, UniqueFunction<void()> ended) {
    watchers_.emplace(std::pair(opening, fetch), std::move(ended));
}

bool has_share_groups(const Reactor& reactor) {
    return reactor.image().features.contains(std::string(metadata::share_version));
}

}  // namespace glasslog::broker

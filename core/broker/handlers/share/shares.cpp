#include "core/broker/handlers/share/shares.hpp"

#include "core/broker/handlers/auto_create.hpp"
#include "core/broker/quotas/connection_limits.hpp"
#include "core/broker/reactor.hpp"
#include "core/metadata/image/features.hpp"

namespace glasslog::broker {

Shares::Shares(Reactor& reactor)
    : reactor_(reactor),
      coordinators_(
          reactor.runtime(), reactor.config().node_id, reactor.replicas(), reactor.config().groups),
      channel_(reactor.runtime(),
               reactor.config().replication_listener,
               [&reactor] { prepare_share_state_topic(reactor); }),
      letters_(reactor.runtime(),
               reactor.replicas(),
               {reactor.config().node_id,
                reactor.config().properties,
                reactor.config().replication_listener,
                [&reactor](const std::string& name) { create_dead_letter_topic(reactor, name); }}),
      leaders_(reactor.runtime(), reactor.replicas(), channel_, letters_, reactor.config().groups) {
}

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

ShareSession* Shares::open_session(const ShareSession::Key& key) {
    close_session(key);
    const Config& config = reactor_.config();
    if (sessions_.size() >= share_of_reactor(config, config.groups.share.session_count_max))
        return nullptr;
    const coordinator::share::SessionId id(reactor_.next_wait_id().value());
    return &sessions_.emplace(key, ShareSession{id}).first->second;
}

ShareSession* Shares::find_session(const ShareSession::Key& key) {
    const auto found = sessions_.find(key);
    return found == sessions_.end() ? nullptr : &found->second;
}

void Shares::close_session(const ShareSession::Key& key) {
    const auto closed = sessions_.extract(key);
    if (closed.empty()) return;
    const ShareSession& session = closed.mapped();
    std::map<ReactorId, std::vector<replication::PartitionId>> by_owner;
    for (const replication::PartitionId& partition : session.used)
        by_owner[replication::reactor_of(partition, reactor_.runtime().reactor_count)].push_back(
            partition);
    for (auto& [owner, own] : by_owner) {
        reactor_.tell(owner,
                      [group = closed.key().group, id = session.id, partitions = std::move(own)](
                          Reactor& there) {
                          for (const auto& [topic, index] : partitions)
                              there.shares().leaders().end_session({group, topic, index}, id);
                      });
    }
    reactor_.parked().resume(session.waiting, true);
}

void Shares::close_sessions(std::uint64_t connection) {
    for (auto next = sessions_.lower_bound({connection});
         next != sessions_.end() && next->first.connection == connection;)
        close_session(ShareSession::Key((next++)->first));
}

bool Shares::is_full() const {
    constexpr std::int64_t entry_count_max = 1'000'000;  // of all reactors: about 64 MiB
    std::size_t count = 0;
    for (const auto& [key, session] : sessions_)
        count +=
            session.partitions.size() + std::max(session.partitions.size(), session.used.size());
    return count > share_of_reactor(reactor_.config(), entry_count_max);
}

bool has_share_groups(const Reactor& reactor) {
    return reactor.image().features.contains(std::string(metadata::share_version));
}

}  // namespace glasslog::broker

#include "core/broker/cluster/outage_watch.hpp"

#include "core/broker/reactor.hpp"
#include "core/config/settings/replication.hpp"
#include "core/metadata/image/node_sets.hpp"
#include "core/protocol/messages/api_versions.hpp"
#include "core/trace/log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::broker {
namespace {

constexpr Duration probe_timeout = Duration::seconds(2);

// A leader that has died is fenced before this time is over. With the default settings, a leader
// that is cut off still has its followers in the ISR then, so they can take over without the ELR.
Duration silence_max_of(const Config& config, Duration session_timeout) {
    return std::max(config.get(settings::replica_lag_time_max) / 2, session_timeout) +
           config.get(settings::replica_fetch_wait_max);
}

}  // namespace

OutageWatch::OutageWatch(Reactor& first, ControllerChannel& channel, const BrokerEpoch& epoch)
    : first_(first),
      channel_(channel),
      epoch_(epoch),
      session_timeout_(first.config().zookeeper ? first.config().zookeeper->session_timeout
                                                : first.config().life.session_timeout),
      silence_max_(silence_max_of(first.config(), session_timeout_)),
      reactors_(static_cast<std::size_t>(first.runtime().reactor_count)),
      brokers_(first.runtime(),
               {first.config().replication_listener,
                fmt::format("broker-{}-probe", first.config().node_id)}) {}

void OutageWatch::renew_lease(Reactor& reactor) const {
    if (&reactor != &first_) reactor.renew_lease(session_timeout_);
}

void OutageWatch::look(Duration interval) {
    bool has_hung_reactor = false;
    for (std::size_t at = 0; at < reactors_.size(); ++at) {
        const bool was_hung = is_hung(at);
        if (reactors_[at].is_asked) {
            reactors_[at].unanswered_for = reactors_[at].unanswered_for + interval;
        } else {
            ask(at);
        }
        has_hung_reactor |= is_hung(at);
        if (was_hung || !is_hung(at)) continue;
        log(true,
            fmt::format("reactor {} has not responded for {} ms; other in-sync replicas take over "
                        "where there are any; if it does not continue, restart the broker",
                        at,
                        session_timeout_.milliseconds()));
    }
    protocol::AlterPartitionRequest request{first_.config().node_id, epoch_, {}};
    if (has_hung_reactor) {
        request.handovers = handovers();
        request.links.avoided = {request.broker_id};
    } else {
        request.links = try_links();
    }
    const bool avoids = !request.links.avoided.empty();
    if ((!avoids && !has_reported_) || std::exchange(is_asking_, true)) return;
    has_reported_ = avoids;
    channel_.ask(std::move(request), gate_.wrap([this](const auto&) { is_asking_ = false; }));
}

void OutageWatch::ask(std::size_t reactor) {
    reactors_[reactor].is_asked = true;
    first_.run_on(ReactorId(static_cast<std::int32_t>(reactor)), [this, reactor](Reactor& there) {
        renew_lease(there);
        auto silent = there.replicas().leaders_silent_for(silence_max_);
        there.run_on(ReactorId(0), [this, reactor, silent = std::move(silent)](Reactor&) {
            take_answer(reactor, silent);
        });
    });
}

void OutageWatch::take_answer(std::size_t reactor, std::vector<NodeId> silent_leaders) {
    if (is_hung(reactor)) log(false, fmt::format("reactor {} responds again", reactor));
    reactors_[reactor] = {.silent_leaders = std::move(silent_leaders)};
}

// The partitions of the other reactors change their leader, too, because the connection of a client
// or a follower can belong to the hung reactor.
std::vector<protocol::Handover> OutageWatch::handovers() const {
    const NodeId self = first_.config().node_id;
    std::vector<protocol::Handover> listed;
    first_.image().topics.for_each([&](const std::string&, const metadata::TopicPtr& topic) {
        for (std::size_t at = 0; at < topic->partitions.size(); ++at) {
            const metadata::PartitionState& partition = topic->partitions[at];
            const replication::PartitionId id{topic->id, PartitionIndex(static_cast<int>(at))};
            const ReactorId owner = replication::reactor_of(id, first_.runtime().reactor_count);
            const bool is_hindered =
                partition.leader == self || is_hung(static_cast<std::size_t>(owner.value()));
            const bool can_leave =
                metadata::contains(partition.isr, self) &&
                partition.isr.size() + partition.eligible_leader_replicas.size() > 1;
            if (is_hindered && can_leave && listed.size() < protocol::Handover::count_max)
                listed.push_back({id.topic, id.index});
        }
    });
    return listed;
}

void OutageWatch::find_suspects() {
    const std::set<NodeId> known = std::exchange(silent_, {});
    for (const Watched& reactor : reactors_)
        silent_.insert(reactor.silent_leaders.begin(), reactor.silent_leaders.end());
    std::erase_if(suspects_, [this](NodeId id) {
        const metadata::Broker* const broker = first_.image().find_broker(id);
        return broker == nullptr || broker->is_fenced || !links_[id].failed_at;
    });
    for (const NodeId leader : silent_) {
        suspects_.insert(leader);
        if (known.contains(leader)) continue;
        log(true,
            fmt::format("broker {} has answered no Fetch for {} ms; a partition that cannot commit "
                        "gets another leader if one has all committed records; check the network",
                        leader,
                        silence_max_.milliseconds()));
    }
}

// When a network heals, the connection of a fetcher can stay silent for longer than a new one, and
// an election would discard records with acks=1 for nothing. So a leader is reported only if a
// probe has failed that was sent after the other brokers had begun to answer. The scenario
// `no-broker-reaches-another` checks it.
protocol::LinkReport OutageWatch::try_links() {
    find_suspects();
    if (suspects_.empty()) {
        std::erase_if(links_, [](const auto& entry) { return !entry.second.is_probing; });
        return {};
    }
    protocol::LinkReport report;
    Instant failed_at = Instant::never();
    for (const NodeId suspect : suspects_) {
        const std::optional<Instant> own = links_[suspect].failed_at;
        if (own) report.avoided.push_back(suspect);
        if (!own || !silent_.contains(suspect)) continue;
        report.silent_leaders.push_back(suspect);
        failed_at = std::min(failed_at, *own);
    }
    first_.image().brokers.for_each([&](NodeId id, const metadata::BrokerPtr& broker) {
        if (id == first_.config().node_id || broker->is_fenced) return;
        if (links_[id].reached_since < failed_at) report.reached.push_back(id);
        probe(id);
    });
    // A replica on a stalled or full disk would help no successor to commit.
    const auto is_blocked = [](const DirectoryHealth& one) {
        return one.condition.is_stalled || one.condition.is_full;
    };
    if (std::ranges::any_of(first_.directories(), is_blocked)) report.silent_leaders.clear();
    return report;
}

void OutageWatch::probe(NodeId broker) {
    if (std::exchange(links_[broker].is_probing, true)) return;
    if (links_[broker].failed_at) brokers_.disconnect(broker);
    const runtime::Clock& clock = first_.runtime().clock;
    auto answered = [this, &clock, broker, sent_at = clock.now()](const auto& answer) {
        Link& link = links_[broker];
        link = answer ? Link{.reached_since = std::min(link.reached_since, clock.now())}
                      : Link{.failed_at = sent_at};
    };
    brokers_.send(first_.image(),
                  broker,
                  protocol::ApiVersionsRequest(),
                  {.timeout = probe_timeout, .version_max = protocol::Version(0)},
                  gate_.wrap(std::move(answered)));
}

void OutageWatch::log(bool is_warning, std::string text) {
    const auto level = is_warning ? trace::LogLevel::warning : trace::LogLevel::info;
    trace::log(first_.runtime().trace, level, "broker", std::move(text));
}

}  // namespace glasslog::broker

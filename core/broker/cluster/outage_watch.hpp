#pragma once

// OutageWatch notices two outages that heartbeats do not show, because the broker goes on sending
// them. It runs on reactor 0, and asks every reactor at each look.
//
// - A reactor of this broker hangs. The watch asks the controller to take the broker out of the ISR
//   of each partition that it leads, or that this reactor has (protocol::Handover). If reactor 0
//   hangs, the heartbeats end, and the other reactors send their clients away (Reactor::has_lease).
// - A leader does not answer this broker's Fetch requests. The watch probes all brokers with
//   ApiVersions, and tells the controller which of them it reaches (protocol::LinkReport).
//
// The controller decides whether another replica can take over (handovers.cpp). Nothing has to be
// undone afterwards: the replicas fetch again, and rejoin.

#include "core/base/ids.hpp"
#include "core/metadata/driver/broker_channel.hpp"
#include "core/protocol/messages/cluster/alter_partition.hpp"
#include "core/runtime/gate.hpp"

#include <map>
#include <optional>
#include <set>
#include <vector>

namespace glasslog::broker {

class ControllerChannel;
class Reactor;

class OutageWatch {
public:
    // `first` is reactor 0. All reactors must have their replicas.
    OutageWatch(Reactor& first, ControllerChannel& channel, const BrokerEpoch& epoch);

    // `interval` is the planned time since the last look. Only looks are counted, so a paused
    // process blames no reactor.
    void look(Duration interval);

    // Called on that reactor when it begins to serve, and then at each look.
    void renew_lease(Reactor& reactor) const;

private:
    struct Watched {
        bool is_asked = false;
        Duration unanswered_for;
        std::vector<NodeId> silent_leaders;
    };

    // What the probes of another broker have shown.
    struct Link {
        bool is_probing = false;
        Instant reached_since = Instant::never();  // the first answer since the last failure
        std::optional<Instant> failed_at;          // when the last probe was sent, if it has failed
    };

    bool is_hung(std::size_t reactor) const {
        return reactors_[reactor].unanswered_for >= session_timeout_;
    }

    void ask(std::size_t reactor);
    void take_answer(std::size_t reactor, std::vector<NodeId> silent_leaders);
    std::vector<protocol::Handover> handovers() const;
    void find_suspects();
    protocol::LinkReport try_links();
    void probe(NodeId broker);
    void log(bool is_warning, std::string text);

    Reactor& first_;
    ControllerChannel& channel_;
    const BrokerEpoch& epoch_;
    Duration session_timeout_;
    Duration silence_max_;
    std::vector<Watched> reactors_;
    metadata::BrokerChannel brokers_;
    std::set<NodeId> silent_;
    std::set<NodeId> suspects_;  // the silent leaders, and former ones that answer no probe yet
    std::map<NodeId, Link> links_;
    bool is_asking_ = false;
    bool has_reported_ = false;  // The last request has avoided a broker.
    runtime::Gate gate_;
};

}  // namespace glasslog::broker

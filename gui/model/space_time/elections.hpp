#pragma once

// The timers and votes of a quorum, whether it consists of controllers or of ZooKeeper servers.
//
// A trace has no event for a timer. It shows what restarts one (a new role, a granted vote, a fetch
// response from the leader), and what a voter does when one fires. So the deadline of a timer is
// known only if it has fired, or if it has the fixed length of a fetch timeout that has run out
// elsewhere in the run. No other deadline is guessed.

#include "core/trace/kinds/quorum.hpp"
#include "gui/model/space_time/traffic.hpp"

#include <map>
#include <optional>
#include <span>
#include <vector>

namespace glasslog::gui {

// A follower waits for its leader with the fetch timeout. All other waits have random lengths.
enum class Timeout : std::uint8_t { fetch, election };

// A timer, from its start until it fires or is restarted.
struct Wait {
    Instant begin;
    Instant end = Instant::never();
    Timeout timeout = Timeout::election;
    bool has_fired = false;
};

// A running timer at one moment.
struct TimerReading {
    Duration waited;
    std::optional<Duration> left;  // empty if the deadline is unknown

    // Falls from 1 to 0. The deadline must be known.
    double part_left() const;
};

// The answers that have reached a candidate. Its own vote is among those granted.
struct Tally {
    Ballot ballot = Ballot::vote;
    std::size_t granted = 1;
    std::size_t refused = 0;
};

// What a voter is waiting for at one moment.
struct VoterReading {
    std::optional<TimerReading> timer;
    std::optional<Tally> tally;
};

// The time from the firing of the winner's timer to its victory.
struct Election {
    Instant begin;
    Instant end;
};

// Collects waits and votes from the events of a run, in their order. It has at most one for each
// event.
class Elections {
public:
    void note(const trace::Event& event);
    void note_delivery(const Passage& passage);

    // Returns the waits of a voter that overlap the time from `begin` to `end`, in order.
    std::span<const Wait> waits_of(NodeId voter, Instant begin, Instant end) const;

    std::optional<Instant> deadline_of(const Wait& wait) const;

    std::map<NodeId, VoterReading> at(Instant time) const;

    // The elections that were won, in order. A lone voter needs no election.
    const std::vector<Election>& won() const { return won_; }

private:
    struct Answer {
        Instant time;
        NodeId voter;
        bool is_granted = false;
    };

    // One round of asking for pre-votes or for votes.
    struct Campaign {
        Instant begin;
        Instant end = Instant::never();
        Ballot ballot = Ballot::vote;
        std::vector<Answer> answers = {};
    };

    struct Voter {
        trace::kinds::QuorumRoleChanged state;  // without a role while the node is down
        Instant last_delivery = Instant::never();
        Instant timed_out;  // when it has last begun to ask
        bool has_stepped_down = false;
        bool was_paused = false;  // during its present wait
        std::vector<Wait> waits;
        std::vector<Campaign> campaigns;
    };

    void note_role(NodeId node, const trace::kinds::QuorumRoleChanged& next, Instant time);
    void note_campaign(Voter& voter, const trace::kinds::QuorumRoleChanged& next, Instant time);
    void note_step_down(NodeId leader, Instant time);
    void note_end(NodeId node, Instant time);
    void begin_wait(Voter& voter, Instant time);
    void end_wait(Voter& voter, Instant time, bool has_fired);
    static std::optional<Tally> tally_of(const Voter& voter, Instant time);

    std::map<NodeId, Voter> voters_;
    std::vector<Election> won_;
    Duration longest_fetch_wait_;
    std::optional<Duration> fetch_timeout_;
    bool has_fetches_ = false;   // without them, the trace does not show when a timer restarts
    bool has_arrivals_ = false;  // a real network does not report when a response arrives
};

}  // namespace glasslog::gui

#pragma once

// The messages of a run, each from its sending to its end, sorted for the space-time diagram.

#include "core/timeline/snapshot/snapshot.hpp"

#include <map>
#include <set>
#include <span>
#include <vector>

namespace glasslog::gui {

enum class Fate : std::uint8_t { travelling, delivered, lost };

// What a Vote request asks for, or a Vote response answers.
enum class Ballot : std::uint8_t { none, pre_vote, vote };

// One transmission of a message. A real network reports only one of its two ends, so there it
// takes no time.
struct Passage {
    Instant sent;
    Instant ended;  // while it travels, the time at which it is due
    trace::EventId event;
    NodeId from = no_node;
    NodeId to = no_node;
    std::int16_t api_key = -1;
    std::int16_t error = 0;
    Fate fate = Fate::travelling;
    Ballot ballot = Ballot::none;
    bool is_granted = false;
    bool is_response = false;
    bool is_of_quorum = false;  // on a connection of the replicated log
    bool is_routine = false;    // a heartbeat, or a fetch that has changed nothing

    bool is_fetch() const;
};

// Collects the passages from the events of a run, in their order. It has at most one for each
// event.
class Traffic {
public:
    // The positions of passages, by the time of their sending.
    using Order = std::span<const std::uint32_t>;

    // Returns the passage that this event delivers, or null. It is valid until the next call.
    const Passage* note(const trace::Event& event);

    const Passage& operator[](std::uint32_t position) const { return passages_[position]; }

    Order all() const { return all_; }

    // A list of their own keeps these from drowning in the routine when only a sample is drawn.
    Order notable() const { return notable_; }

    // Returns the part of `order` that was sent from `begin` up to `end`, exclusive.
    Order sent_between(Order order, Instant begin, Instant end) const;

    // Returns the passage that begins with this event, or null.
    const Passage* find(const trace::Event& event) const;

    // True if the trace has both ends of its messages, as that of a simulation does.
    bool has_both_ends() const { return has_both_ends_; }

private:
    // What the next events of a node refer to.
    struct Recent {
        trace::EventId delivery;
        std::uint32_t delivered = 0;
        std::int16_t error = 0;  // the error code of its next response
        Ballot asked = Ballot::none;
        Ballot answered = Ballot::none;
        bool is_granted = false;
    };

    std::uint32_t add(Passage passage, std::int64_t connection);

    void make_notable(std::uint32_t position);
    void note_sent(const trace::Event& event);
    const Passage* note_end(const trace::Event& event, const trace::MessageKey& key, Fate fate);
    const Passage* note_request(const trace::Event& event);
    const Passage* note_response(const trace::Event& event);
    const Passage* add_instant(const trace::Event& event, std::int64_t connection, Passage passage);
    void note_connection(const trace::Event& event);
    void note_election(const trace::Event& event);

    std::vector<Passage> passages_;
    std::vector<std::uint32_t> all_;
    std::vector<std::uint32_t> notable_;
    std::map<trace::MessageKey, std::uint32_t> travelling_;
    std::map<NodeId, Recent> recent_;
    std::set<std::int64_t> quorum_connections_;
    trace::Snapshot connections_;  // names the ends of a real connection
    bool has_both_ends_ = false;
};

}  // namespace glasslog::gui

#pragma once

// Turns the events of a real cluster into those that the Director knows from simulations. Real
// clients have no trace, so their nodes and their events are derived from what the brokers did:
//
//   a batch whose cause is a Produce request        came from the client of that connection
//   a Fetch that a new high watermark has answered  brought the records below it to its client
//   a Fetch that, unlike the last, has not waited   brought the records that arrived between them
//   the commit of a member                          covers records that it has read
//
// Each node sends its events in blocks, so they are held for a moment and sorted by time.

#include "core/trace/event.hpp"
#include "core/trace/kinds/client.hpp"
#include "core/trace/kinds/group.hpp"
#include "gui/window/live/records.hpp"

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace glasslog::gui {

// The producer of records whose sender is unknown, as in a cluster that is only sampled.
inline constexpr const char* unknown_producer_name = tr_later("other programs");

class Interpreter {
public:
    // The trace is complete up to `time`. The records of the `followed` partitions are wanted from
    // these offsets on, and those of the `dropped` ones no longer.
    struct Output {
        std::vector<trace::Event> events;
        Instant time;
        std::vector<PartitionName> dropped;
        std::map<PartitionName, Offset> followed;
        std::map<std::string, std::string>
            readers;  // new consumers without a group, and their topics
    };

    // Takes events of an AttachedSource. It must not be called while is_behind().
    void add(std::vector<trace::Event> events);

    // True if take() has left events for its next call, to keep a frame short.
    bool is_behind() const { return !incoming_.empty(); }

    void learn(const FetchedRecord& record);

    // These are for the producers of the user, which stay until they are removed.
    void add_producer(const std::string& name);
    void remove_card(const std::string& name);
    void offer(const OwnRecord& record);
    void settle(const SendResult& result);

    std::size_t unsettled_count() const { return sent_.size(); }

    // Returns 0 for an unknown topic. The stage may show fewer partitions, because brokers open the
    // logs of a new topic one by one. A key that is hashed over those would go to the wrong one.
    std::int32_t partition_count(const std::string& topic) const;

    Output take();

private:
    struct Server {
        trace::kinds::NodeStarted start;
        bool is_up = false;
        bool has_feed = false;
    };

    // The node that stands for a client. A member has its partitions with the high watermarks at
    // which it got them.
    struct Card {
        NodeId node = no_node;
        trace::NodeRole role = trace::NodeRole::producer;
        Instant last_seen;
        bool is_kept = false;  // it is a member now, or belongs to the user
        std::string group = {};
        std::string member = {};
        std::map<std::string, Offset> partitions = {};
    };

    using Cards = std::map<std::string, Card>;

    // A group, or else the name of a consumer without one.
    using Reader = std::pair<std::string, std::string>;

    // A record whose batch was passed on before its content was known.
    struct Awaited {
        LeaderEpoch epoch;
        std::string producer;
    };

    struct Log {
        PartitionName name;
        bool is_followed = false;
        NodeId leader = no_node;
        LeaderEpoch leader_epoch = no_leader_epoch;
        LeaderEpoch appended_epoch = no_leader_epoch;
        Offset start{0};
        Offset first_end{0};  // the records below it are older than the window
        Offset end{0};
        Offset high_watermark{0};
        Offset earlier_watermark{0};  // before the last move, whose cause is `moved_by`
        trace::EventId moved_by;
        Instant moved;
        std::map<Offset, FetchedRecord> contents;
        std::map<Offset, Awaited> awaited;
        std::map<Reader, Offset> positions;
    };

    // `idle_wait` is how long the last Fetch without records has waited. At `at_end`, the client
    // had all readable records. That is never() if its last Fetch may have left some behind.
    struct Connection {
        NodeId node = no_node;
        std::string client;
        bool has_read_backlog = false;
        Duration idle_wait;
        Instant at_end = Instant::never();
        std::set<std::string> news_from = {};  // partitions, until the client has a name
    };

    // A Produce or a Fetch without a response so far.
    struct Request {
        std::int64_t connection = 0;
        Instant time;
        std::vector<trace::kinds::ProduceAcked> batches = {};
    };

    struct Sent {
        OwnRecord record;
        std::optional<SendResult> result = {};
        Instant answered = {};
        bool is_stored = false;
    };

    bool is_due(const trace::Event& event) const;
    void interpret(trace::Event event);

    // These return false for an event that the Director does not get as it is.
    bool see_node(const trace::Event& event, const trace::AnyKind& kind);
    bool see_log(const trace::Event& event, const trace::AnyKind& kind);
    bool see_group(const trace::AnyKind& kind);
    void see_network(const trace::Event& event, const trace::AnyKind& kind);

    void set_up(NodeId node, bool is_up);
    void open_log(const trace::kinds::LogOpened& opened);
    void see_batch(const trace::Event& event, const trace::kinds::BatchAppended& batch);
    bool store_own(const Log& log, const RecordId& id, bool is_from_user);
    void store(const Log& log,
               const FetchedRecord& record,
               const std::string& producer,
               std::int64_t number = -1);
    void report_settled();

    void see_answer(const trace::Event& event, const trace::kinds::RequestAnswered& answer);
    void see_fetch(const trace::Event& event, const Request& request);
    bool note_news(const trace::Event& answer, const Request& request);
    void introduce_reader(const std::string& name, NodeId broker);
    void see_join(const trace::kinds::MemberJoined& joined);
    void see_assignment(const trace::kinds::MemberAssigned& assigned);
    void see_commit(const trace::kinds::OffsetCommitted& commit);
    void read(Log& log, const Cards::value_type& entry, Offset upto);

    Cards::value_type* card_for(const std::string& name, trace::NodeRole role);
    Cards::iterator add_card(const std::string& name, trace::NodeRole role);
    Cards::value_type* owner_of(const std::string& group, const Log& log);
    Card* find_member(const std::string& group, const std::string& member);
    void remove_finished_cards();
    Log* find_log(const std::string& topic, PartitionIndex partition);

    template <typename Kind>
    void emit(NodeId node, const Kind& fields) {
        output_.events.push_back({.time = output_.time,
                                  .id = trace::no_event,
                                  .cause = trace::no_event,
                                  .second_cause = trace::no_event,
                                  .node = node,
                                  .kind = trace::EventKind(Kind::kind.number),
                                  .payload = trace::encode(fields)});
    }

    std::deque<trace::Event> incoming_;
    std::multimap<Instant, trace::Event> held_;
    Instant now_;
    Instant last_crash_;
    Output output_;

    std::map<NodeId, Server> servers_;
    std::map<std::string, Log> logs_;  // by the text of their names, as groups list them
    std::map<std::string, std::int32_t> created_partition_counts_;  // by topic
    std::map<std::int64_t, Connection> connections_;
    std::map<trace::EventId, Request> requests_;
    std::map<std::int64_t, Sent> sent_;
    Cards cards_;
    NodeId last_card_{1'000'000'000};  // far above the ids of servers
    std::size_t followed_count_ = 0;
};

}  // namespace glasslog::gui

#pragma once

// The topics and loads of a parsed scenario. The grammar: docs/reference/scenario-loads.md.

#include "core/base/time.hpp"
#include "sim/language/ecosystem_loads.hpp"
#include "sim/language/guest_load.hpp"
#include "sim/language/tuning.hpp"
#include "sim/language/worker_load.hpp"
#include "sim/language/zookeeper_loads.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace glasslog::sim {

// A position in the text, counted from 1.
struct TextPlace {
    std::int32_t line = 0;
    std::int32_t column = 0;
};

// In the order of the text.
using Settings = std::vector<std::pair<std::string, std::string>>;

struct TopicSpec {
    std::string name;
    std::int32_t partitions = 1;
    std::int32_t replicas = 1;
    Settings configs;
};

// The options of a load that writes in transactions.
struct TransactionOptions {
    std::string id;                // empty: the name of the load
    std::int64_t abort_every = 0;  // each such transaction is aborted; 0: none
    Duration hold;                 // between the last record and the end
    Duration timeout = Duration::seconds(60);
    bool keeps_epoch = false;  // client::EpochRenewal::never
};

enum class Acks : std::uint8_t { none, leader, all };

constexpr auto spellings(Acks) {
    return std::array{"0", "1", "all"};
}

struct ProduceLoad {
    std::int64_t rate_per_second = 100;  // 0: it sends only at `send` steps
    std::optional<Duration> every;       // the time between two records, in place of the rate
    std::int64_t size_bytes = 100;
    Acks acks = Acks::all;
    bool is_idempotent = false;
    bool is_keyed = false;              // each record has its number as key
    std::string key;                    // one key for all records; empty: see is_keyed
    std::int64_t key_count = 0;         // the keys k0, k1, … are used in turn; 0: see key
    std::int64_t delete_every = 0;      // each such record is a tombstone; 0: none
    std::optional<std::int64_t> count;  // none: until the end
    std::int64_t in_flight_count = 0;   // batches of a partition; 0: the default of the client
    Duration linger = Duration::milliseconds(5);
    Duration request_timeout = Duration::seconds(30);
    Duration delivery_timeout = Duration::seconds(120);  // then a waiting record fails
    bool starts_later = false;                           // by a `restart` step
    std::int64_t transaction_records = 0;                // in each transaction; 0: no transactions
    TransactionOptions transactions;
    SchemaUse schema;
    std::vector<std::string> keys;    // used in turn, in place of all other options for keys
    std::vector<std::string> values;  // used in turn; empty: numbered values of size_bytes

    bool is_automatic() const { return every || rate_per_second > 0; }

    // The time between two records of a producer that is_automatic().
    Duration gap() const {
        return every ? *every : Duration::nanoseconds(1'000'000'000 / rate_per_second);
    }
};

// is_repeating: starts at the earliest record again after a restart, like an application that does
// not store its position with its results.
struct ConsumeLoad {
    bool is_repeating = false;
    bool is_read_committed = false;
    Duration request_timeout = Duration::seconds(30);
    SchemaUse schema;
};

enum class MemberProtocol : std::uint8_t { classic, consumer, streams };

constexpr auto spellings(MemberProtocol) {
    return std::array{"classic", "consumer", "streams"};
}

// unset: the default of the protocol. Only the consumer protocol has uniform.
enum class Assignor : std::uint8_t {
    unset,
    range,
    round_robin,
    sticky,
    cooperative_sticky,
    uniform
};

constexpr auto spellings(Assignor) {
    return std::array{"", "range", "roundrobin", "sticky", "cooperative-sticky", "uniform"};
}

// When a member commits: after or before it processes the records, or on a timer.
enum class CommitMode : std::uint8_t { after, before, automatic, never };

constexpr auto spellings(CommitMode) {
    return std::array{"after", "before", "auto", "never"};
}

// An application in a consumer group: it polls, processes the records one by one, and commits.
struct MemberLoad {
    std::string group;
    MemberProtocol protocol = MemberProtocol::classic;
    Assignor assignor = Assignor::unset;
    CommitMode commit = CommitMode::after;
    OffsetReset from = OffsetReset::earliest;
    std::int64_t poll_records_max = 10;
    Duration work;                                       // for each record
    Duration session_timeout = Duration::seconds(45);    // classic only
    Duration heartbeat_interval = Duration::seconds(3);  // classic only
    Duration poll_interval_max = Duration::seconds(300);
    Duration request_timeout = Duration::seconds(30);
    Duration fetch_wait_max = Duration::milliseconds(500);
    bool is_static = false;     // its name is its group.instance.id
    bool starts_later = false;  // by a `restart` step
    bool is_read_committed = false;
    std::string output;  // the topic that it writes to, in transactions; may be empty
    TransactionOptions transactions;
    std::string process = {};  // streams only: its process id; empty: its name
    SchemaUse schema = {};

    // True if the offsets are a part of the transactions that have its results.
    bool commits_in_transactions() const { return !output.empty() && commit == CommitMode::after; }
};

// Creates topics during the run: a1-0, a1-1, …, each requested once.
struct TopicsLoad {
    std::int64_t rate_per_second = 5;
    std::int64_t partitions = 1;
    std::optional<std::int64_t> count;  // none: until the end
};

// Changes the voters of the quorum: removes a random voter, and adds it again.
struct VotersLoad {
    Duration every = Duration::seconds(1);
};

// Sends outdated, misdirected and malformed requests, which the controllers must refuse.
struct MisfitLoad {
    Duration every = Duration::seconds(1);
};

// Sends a read right behind each write, on the same connection.
struct PipelineLoad {
    Duration every = Duration::seconds(1);
};

// Sends random requests that change nothing, such as those that describe and list.
struct InspectLoad {
    Duration every = Duration::milliseconds(100);
    bool is_of_records = false;  // it only looks up offsets, and reads what is there
};

// Is a sloppy member of a group that has only such members.
struct DriftLoad {
    Duration every = Duration::milliseconds(100);
};

// Opens connections to a random broker, and leaves a request on each one byte short.
struct HogLoad {
    std::int64_t connection_count = 1;
    std::int64_t request_bytes = 0;         // with 0 it sends nothing
    Duration every = Duration::seconds(1);  // then it drops them, and begins again
};

// Gives partitions of a topic other replicas, cancels such changes, and elects preferred leaders.
struct ReassignLoad {
    Duration every = Duration::seconds(1);
};

// How the trace shows the value of a record (sim/history/values.hpp): never, as "7", or as "p1/7".
enum class TracedValues : std::uint8_t { none, numbers, names };

struct LoadSpec {
    std::string client;
    std::string topic;  // empty if the kind of load names none
    std::variant<ProduceLoad,
                 ConsumeLoad,
                 MemberLoad,
                 WorkerLoad,
                 TopicsLoad,
                 VotersLoad,
                 MisfitLoad,
                 ReassignLoad,
                 PipelineLoad,
                 InspectLoad,
                 DriftLoad,
                 HogLoad,
                 SourceLoad,
                 JobLoad,
                 RegistryLoad,
                 SessionLoad,
                 ResourceLoad,
                 GuestLoad>
        work;
    TextPlace place;
    TracedValues values = TracedValues::none;
    Tuning tuning = {};
};

}  // namespace glasslog::sim

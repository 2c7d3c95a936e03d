#pragma once

// Exchange: a request and its response, at the moment when the server sends the response. The
// checks of api_table.cpp receive it, and compare it with the ServerView.

#include "core/broker/quotas/ledger.hpp"
#include "core/protocol/api.hpp"
#include "core/protocol/message.hpp"
#include "core/protocol/messages/headers.hpp"
#include "core/protocol/messages/partitions/fetch.hpp"
#include "sim/checkers/servers/server_view.hpp"
#include "sim/cluster/server_tap.hpp"

#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace glasslog::sim::servers {

struct ApiRules;

// A partition as a message names it: by the name of its topic, or by the id.
struct NamedPartition {
    std::string topic;
    Uuid topic_id;
    PartitionIndex index;

    friend auto operator<=>(const NamedPartition&, const NamedPartition&) = default;
};

// Returns nullptr if the image lacks the topic.
const metadata::Topic* topic_named(const metadata::Image& image, const NamedPartition& named);

// True if the image has a quota of this kind that is not for another client id.
bool may_have_quota(const metadata::Image& image,
                    const std::string& client_id,
                    broker::QuotaKind kind);

// The result of a judge that cannot decide about every response.
struct Judgement {
    Complaint complaint;
    bool is_made = true;  // otherwise the response does not count as a comparison
};

inline const Judgement not_judged{std::nullopt, false};

// The partitions of the fetch session that a connection has used last (KIP-227).
struct FetchSession {
    struct Position {
        protocol::FetchRequest::Partition asked;
        Offset high_watermark = no_offset;  // as the last response with this partition had it
        Offset log_start = no_offset;       // likewise
    };

    // Applies a request. If it continues a session from another connection, only the partitions
    // that it lists itself are known.
    void follow(const protocol::FetchRequest& request);

    std::int32_t id = 0;
    std::int32_t next_epoch = 0;
    bool is_complete = false;  // it has begun on this connection, so all its partitions are known
    std::map<NamedPartition, Position> positions;
};

// Where the sender of a request stands in a classic group.
struct ClassicStanding {
    LeaderEpoch coordinator_epoch;
    std::int32_t generation = 0;
    bool is_member = false;
    bool must_join = false;

    friend bool operator==(const ClassicStanding&, const ClassicStanding&) = default;
};

// A request, and what the server knew when it arrived.
struct Asked {
    protocol::RequestHeader header;
    Tick arrival = 0;
    Instant arrived_at = {};
    Instant own_arrived_at = {};      // by the clock of the server
    const ApiRules* rules = nullptr;  // null if the request is unknown or malformed
    protocol::AnyMessage body{nullptr, nullptr};
    metadata::ImagePtr image = {};
    LeaderEpoch controller_epoch = no_leader_epoch;
    std::optional<ClassicStanding> standing = {};
    std::uint64_t refusal_count = 0;  // a BrokerHeartbeat notes refusal_count_of() its sender
    bool expects_response = true;
    std::size_t frame_bytes = 0;
    std::uint64_t silent_count = 0;  // requests right before it that get no response (acks=0)

    // Returns the API, the version and the first fields. The request must have rules.
    std::string text() const;

    template <typename Request>
    const Request& as() const {
        return *static_cast<const Request*>(body.get());
    }
};

// Returns the replica id in a Fetch: -1 for a consumer.
NodeId fetcher_of(const Asked& fetch);

// The log of a coordinator while a request was open.
template <typename Log>
struct Coordinated {
    const Log& log;
    Tick arrival = 0;
    Offset committed_end;

    // True if the row has had a value that passes the test, and that value is committed.
    template <typename Value, typename Test>
    bool shows(const Recent<Logged<Value>>& row, const Test& test) const {
        return row.ever(arrival, [&](const Logged<Value>& logged) {
            return logged.end <= committed_end && test(logged.value);
        });
    }
};

// Returns the partition of a coordinator's topic that stores the key, computed as Kafka does.
PartitionIndex home_of(std::string_view key, const metadata::Topic& topic);

// Returns the replica that stores the key, or nullptr.
const ReplicaMirror* find_home(const ServerView& server,
                               const metadata::Image& image,
                               std::string_view topic,
                               std::string_view key);

struct Exchange {
    ServerView& server;
    const ServerLine& line;
    FetchSession& session;
    const Asked& asked;
    const void* answer;
    metadata::ImagePtr image;  // with which the connection is served now

    template <typename Request>
    const typename Request::Response& response_to() const {
        return *static_cast<const typename Request::Response*>(answer);
    }

    std::int16_t version() const { return asked.header.request_api_version.value(); }

    Tick arrival() const { return asked.arrival; }

    // True if the response must have been made from `image`.
    bool has_same_image() const { return asked.image == image; }

    // Returns the topic if it has existed during the whole request, or else nullptr.
    const metadata::Topic* lasting_topic(const NamedPartition& named) const;

    // Returns the replica if it has existed during the whole request, or else nullptr.
    const ReplicaMirror* replica(const NamedPartition& named) const;

    // Like ServerView::report(), and shows the request and the response. A response that agrees
    // with a log which has never had a record is not counted.
    void report(const Property& property,
                const Complaint& complaint,
                const ReplicaMirror* mirror = nullptr) const;

    void report(const Property& property,
                const Judgement& judgement,
                const ReplicaMirror* mirror) const {
        if (judgement.is_made) report(property, judgement.complaint, mirror);
    }

    // Checks a response that only the coordinator of `key` may give. `is_true` gets a
    // Coordinated<Log>, and `claim` says what the response means.
    template <typename Log, typename Test>
    void check_claim(const Property& property,
                     std::string_view key,
                     const char* claim,
                     const Test& is_true) const {
        const Home home = led_home(property, Log::topic(), key);
        if (home.log == nullptr) return;
        const Coordinated<Log> at{static_cast<const Log&>(*home.log),
                                  arrival(),
                                  home.committed_end};
        report(property, is_true(at) ? Complaint() : unconfirmed(claim), home.mirror);
    }

private:
    struct Home {
        const ReplicaMirror* mirror = nullptr;
        const CoordinatorLog* log = nullptr;
        Offset committed_end = no_offset;
    };

    // Reports a server that has not led the partition.
    Home led_home(const Property& property, std::string_view topic, std::string_view key) const;

    static Complaint unconfirmed(const char* claim);
};

}  // namespace glasslog::sim::servers

#pragma once

// An in-memory broker for tests of the client: stores batches, checks sequences like Kafka, and
// returns the errors that a test requests.

#include "core/protocol/batch/record_batch.hpp"
#include "core/protocol/codec/codec.hpp"
#include "core/protocol/messages/api_versions.hpp"
#include "core/protocol/messages/partitions/fetch.hpp"
#include "core/protocol/messages/partitions/list_offsets.hpp"
#include "core/protocol/messages/partitions/produce.hpp"
#include "core/protocol/messages/topics/metadata.hpp"
#include "core/protocol/messages/transactions/init_producer_id.hpp"
#include "core/rpc/server.hpp"

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <vector>

namespace glasslog::client {

class FakeBroker final : public rpc::Handler {
public:
    struct Log {
        std::vector<Bytes> batches;
        std::int64_t start = 0;
        std::int64_t end = 0;
        NodeId leader{1};
        LeaderEpoch leader_epoch{0};
        std::map<std::int64_t, std::int32_t> next_sequence;  // by producer id
        std::map<std::int64_t, std::int16_t> epoch;
    };

    explicit FakeBroker(runtime::Endpoint endpoint) : endpoint_(std::move(endpoint)) {}

    void handle(const rpc::ConnectionFacts&, rpc::Request request) override;

    // Values of all records, in order.
    std::vector<std::string> values(std::int32_t partition) const;

    // Appends batches without changes.
    void append(std::int32_t partition, const Bytes& batch);

    std::map<std::int32_t, Log> logs;  // partitions of the topic "orders"
    Uuid orders_id{7, 7};

    // Responses for the next Produce requests, one each. `drop` stores the records, then closes the
    // connection; `lose` does not store them. `garble` stores them, then sends an empty response.
    enum class Fate : std::uint8_t { normal, refuse, drop, lose, garble };

    struct Order {
        Fate fate = Fate::normal;
        protocol::WireError error = protocol::WireError::none;
    };

    std::deque<Order> orders;
    std::deque<protocol::WireError> fetch_errors;
    std::vector<protocol::ProduceRequest> produced;  // without the records
    std::vector<protocol::FetchRequest> fetched;
    std::int64_t next_producer_id = 1000;
    Duration throttle_time;  // returned for each Produce and Fetch
    std::size_t batch_bytes_max = SIZE_MAX;
    int metadata_count = 0;
    std::map<NodeId, runtime::Endpoint> brokers;  // in Metadata; if empty, only this one as node 1
    bool is_silent = false;                       // keeps produce requests without an answer
    std::vector<rpc::Request> unanswered;

private:
    template <typename Request>
    Request body_of(const rpc::Request& request) const {
        return protocol::decode<Request>(request.body, request.header.request_api_version).value();
    }

    template <typename Response>
    void answer_throttled(rpc::Request& request, Response& response) const {
        response.throttle_time_ms = static_cast<std::int32_t>(throttle_time.milliseconds());
        request.responder.throttle(throttle_time);
        answer(request, response);
    }

    template <typename Response>
    static void answer(rpc::Request& request, const Response& response) {
        request.responder.respond(protocol::encode(response, request.header.request_api_version));
    }

    void metadata(rpc::Request request);
    void produce(rpc::Request request);
    protocol::WireError keep(std::int32_t partition, const Payload& records, std::int64_t& base);
    static protocol::FetchResponse::Partition read(const Log& log,
                                                   const protocol::FetchRequest::Partition& asked,
                                                   protocol::WireError order);
    void fetch(rpc::Request request);
    void list_offsets(rpc::Request request);

    runtime::Endpoint endpoint_;
};

}  // namespace glasslog::client

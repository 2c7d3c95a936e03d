// Parses messages captured from Kafka quorums and encodes them again: the bytes must be equal.

#include "core/raft/wire/wire.hpp"

#include "core/base/overloaded.hpp"
#include "core/protocol/api.hpp"
#include "core/protocol/codec/codec.hpp"
#include "core/protocol/frame.hpp"
#include "core/raft/wire/describe_quorum.hpp"
#include "tests/support/golden.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <map>
#include <sstream>

namespace glasslog::raft {
namespace {

using protocol::ApiKey;
using protocol::Version;

struct Exchange {
    ApiKey key{};
    Version version;
    Bytes request;   // body
    Bytes response;  // body

    std::string text() const { return fmt::format("{} v{}", protocol::api_name(key), version); }
};

Bytes from_hex(std::string_view hex) {
    std::vector<std::uint8_t> bytes;
    for (std::size_t i = 0; i + 1 < hex.size(); i += 2)
        bytes.push_back(
            static_cast<std::uint8_t>(std::stoi(std::string(hex.substr(i, 2)), nullptr, 16)));
    return Bytes::from(std::move(bytes));
}

std::optional<Exchange> exchange_of(ApiKey key,
                                    Version version,
                                    const std::string& request,
                                    const std::string& response) {
    auto asked = protocol::decode_request_frame(from_hex(request));
    auto answered = protocol::decode_response_frame(key, version, from_hex(response));
    if (!asked || !answered) return std::nullopt;
    return Exchange{key, version, std::move(asked->body), std::move(answered->body)};
}

// The selection of captured messages, and the whole captures that have messages of the quorum.
std::vector<Exchange> exchanges(ApiKey wanted) {
    std::vector<Exchange> all;
    std::istringstream in{std::string(as_text(support::golden("wire/exchanges.txt").view()))};
    for (std::string line; std::getline(in, line);) {
        std::istringstream words(line);
        std::int16_t key = -1;
        std::int16_t version = 0;
        std::string client;
        std::string trailing;
        std::string request;
        std::string response;
        words >> key >> version >> client >> trailing >> request >> response;
        if (ApiKey{key} != wanted || response == "-") continue;
        if (auto one = exchange_of(wanted, Version{version}, request, response)) {
            all.push_back(std::move(*one));
        }
    }
    for (const std::string name :
         {"inter-broker-raft", "tools/java-kafka-metadata-quorum-voters", "raw-sweep"}) {
        std::istringstream lines(support::unzipped_golden("wire/captures/" + name + ".jsonl.gz"));
        for (std::string line; std::getline(lines, line);) {
            const auto json = nlohmann::json::parse(line);
            const ApiKey key{json["api_key"].get<std::int16_t>()};
            if (key != wanted || !json["response_hex"].is_string()) continue;
            if (auto one = exchange_of(key,
                                       Version{json["version"].get<std::int16_t>()},
                                       json["request_hex"],
                                       json["response_hex"])) {
                all.push_back(std::move(*one));
            }
        }
    }
    return all;
}

template <typename Message>
Message decoded(const Bytes& body, Version version) {
    auto message = protocol::decode<Message>(body, version);
    EXPECT_TRUE(message) << message.error().text();
    return std::move(*message);
}

template <typename Message>
std::string hex_of(const Message& message, Version version) {
    return to_hex(protocol::encode(message, version).flatten().view());
}

template <typename Message>
WireContext context_of(const Message& request) {
    WireContext context;
    context.cluster_id = "another";
    if constexpr (requires { request.cluster_id; }) {
        if (request.cluster_id) context.cluster_id = *request.cluster_id;
    }
    return context;
}

// Parses every captured request, encodes it again, and compares the bytes.
template <typename WireRequest>
void expect_requests_kept(std::size_t at_least) {
    std::size_t count = 0;
    for (const Exchange& one : exchanges(WireRequest::key)) {
        const auto request = decoded<WireRequest>(one.request, one.version);
        const WireContext context = context_of(request);
        const auto parsed = from_wire(request, context);
        const auto* typed = std::get_if<0>(&parsed);
        if (typed == nullptr) continue;
        WireRequest again = to_wire(*typed, context);
        if constexpr (requires { again.cluster_id; }) again.cluster_id = request.cluster_id;
        EXPECT_EQ(hex_of(again, one.version), to_hex(one.request.view())) << one.text();
        ++count;
    }
    EXPECT_GE(count, at_least) << protocol::api_name(WireRequest::key);
}

// Checks responses in the same way. `answer` encodes the parsed response.
template <typename WireResponse, typename Answer>
void expect_responses_kept(std::size_t at_least, Answer answer) {
    std::size_t count = 0;
    const WireContext context;
    for (const Exchange& one : exchanges(WireResponse::key)) {
        const auto response = decoded<WireResponse>(one.response, one.version);
        auto parsed = from_wire(response, context);
        if (!parsed || response.error_code != WireError::none) continue;
        Payload bytes;
        for (Bytes& part : parsed->bytes)
            bytes.append(std::move(part));
        const WireResponse again =
            answer(parsed->response, ResponseContext{context, std::move(bytes)});
        EXPECT_EQ(hex_of(again, one.version), to_hex(one.response.view())) << one.text();
        ++count;
    }
    EXPECT_GE(count, at_least) << protocol::api_name(WireResponse::key);
}

TEST(WireTest, RoundTripsEveryRequestOfAKafkaQuorum) {
    expect_requests_kept<protocol::VoteRequest>(3);
    expect_requests_kept<protocol::BeginQuorumEpochRequest>(2);
    expect_requests_kept<protocol::EndQuorumEpochRequest>(2);
    expect_requests_kept<protocol::FetchSnapshotRequest>(2);
    expect_requests_kept<protocol::AddRaftVoterRequest>(2);
    expect_requests_kept<protocol::RemoveRaftVoterRequest>(1);
    expect_requests_kept<protocol::UpdateRaftVoterRequest>(1);
}

TEST(WireTest, RoundTripsEveryResponseOfAKafkaQuorum) {
    expect_responses_kept<protocol::VoteResponse>(
        3,
        [](const Response& response, ResponseContext how) {
            return to_vote_response(std::get<VoteResponse>(response), how);
        });
    expect_responses_kept<protocol::BeginQuorumEpochResponse>(
        2,
        [](const Response& response, ResponseContext how) {
            return to_begin_quorum_epoch_response(std::get<BeginQuorumEpochResponse>(response),
                                                  how);
        });
    expect_responses_kept<protocol::EndQuorumEpochResponse>(
        2,
        [](const Response& response, ResponseContext how) {
            return to_end_quorum_epoch_response(std::get<EndQuorumEpochResponse>(response), how);
        });
    expect_responses_kept<protocol::FetchSnapshotResponse>(
        1,
        [](const Response& response, ResponseContext how) {
            return to_fetch_snapshot_response(std::get<FetchSnapshotResponse>(response),
                                              std::move(how));
        });
    expect_responses_kept<protocol::UpdateRaftVoterResponse>(
        1,
        [](const Response& response, ResponseContext how) {
            return to_update_voter_response(std::get<VoterChangeResponse>(response), how);
        });
}

bool is_of_the_quorum(const protocol::FetchRequest& request) {
    return request.topics.size() == 1 && request.cluster_id.has_value() &&
           request.topics[0].topic_id == metadata_topic_id;
}

TEST(WireTest, RoundTripsEveryFetchOfTheMetadataLog) {
    std::size_t count = 0;
    for (const Exchange& one : exchanges(protocol::FetchRequest::key)) {
        const auto request = decoded<protocol::FetchRequest>(one.request, one.version);
        if (!is_of_the_quorum(request)) continue;
        const WireContext context = context_of(request);
        const auto parsed = from_wire(request, context);
        ASSERT_EQ(parsed.index(), 0U);
        const auto again = to_wire(std::get<0>(parsed), context);
        EXPECT_EQ(hex_of(again, one.version), to_hex(one.request.view()));

        const auto response = decoded<protocol::FetchResponse>(one.response, one.version);
        auto received = from_wire(response, context);
        ASSERT_TRUE(received);
        Payload bytes;
        for (Bytes& part : received->bytes)
            bytes.append(std::move(part));
        const auto wire = to_fetch_response(std::get<FetchResponse>(received->response),
                                            {context, std::move(bytes)});
        EXPECT_EQ(hex_of(wire, one.version), to_hex(one.response.view()));
        ++count;
    }
    EXPECT_GE(count, 3U);
}

// A leader's state for which DescribeQuorum must return this response.
State state_of(const protocol::DescribeQuorumResponse& response, const ClockReading& clock) {
    const auto& partition = response.topics.at(0).partitions.at(0);
    const auto instant_of = [&](std::int64_t wall) {
        return clock.now - (clock.wall - WallTime::from_milliseconds(wall));
    };
    const auto progress_of = [&](const protocol::DescribeQuorumResponse::Replica& replica) {
        Progress progress;
        progress.key = {replica.replica_id, replica.replica_directory_id};
        progress.end = replica.log_end_offset;
        progress.last_fetch = instant_of(replica.last_fetch_timestamp);
        progress.last_caught_up = instant_of(replica.last_caught_up_timestamp);
        return progress;
    };
    State state;
    state.role = Role::leader;
    state.leader = partition.leader_id;
    state.epoch = partition.leader_epoch;
    state.high_watermark = partition.high_watermark;
    state.leading.has_committed = true;
    std::vector<Voter> voters;
    for (const auto& replica : partition.current_voters) {
        Voter& voter = voters.emplace_back();
        voter.voter_id = replica.replica_id;
        voter.voter_directory_id = replica.replica_directory_id;
        for (const auto& node : response.nodes)
            if (node.node_id == voter.voter_id) voter.endpoints = node.listeners;
        if (replica.replica_id == partition.leader_id) {
            state.self = key_of(voter);
            state.log_end = replica.log_end_offset;
        } else {
            state.leading.voters.push_back(progress_of(replica));
        }
    }
    for (const auto& replica : partition.observers)
        state.leading.observers.push_back(progress_of(replica));
    state.voter_history = {{Offset(2), VoterSet(std::move(voters)), 1}};
    return state;
}

TEST(WireTest, DescribesAQuorumLikeItsKafkaLeader) {
    std::size_t count = 0;
    for (const Exchange& one : exchanges(protocol::DescribeQuorumRequest::key)) {
        const auto request = decoded<protocol::DescribeQuorumRequest>(one.request, one.version);
        const auto response = decoded<protocol::DescribeQuorumResponse>(one.response, one.version);
        ClockReading clock{Instant::from_nanoseconds(INT64_C(1'000'000'000'000'000)), {}};
        for (const auto& replica : response.topics.at(0).partitions.at(0).current_voters) {
            const auto time = WallTime::from_milliseconds(replica.last_fetch_timestamp);
            clock.wall = std::max(clock.wall, time);
        }

        const auto described = describe_quorum(request, state_of(response, clock), clock, {});

        EXPECT_EQ(hex_of(described, one.version), to_hex(one.response.view())) << one.text();
        ++count;
    }
    EXPECT_GE(count, 3U);
}

TEST(WireTest, RejectsRequestsForAnotherClusterOrTopic) {
    WireContext context;
    context.cluster_id = "ours";
    protocol::BeginQuorumEpochRequest begin;
    begin.cluster_id = "theirs";
    protocol::FetchSnapshotRequest snapshot;
    snapshot.topics = {{"orders", {{}}}};
    protocol::FetchRequest fetch;
    protocol::AddRaftVoterRequest add;
    add.cluster_id = "nosuch";

    const auto begun = from_wire(begin, context);
    const auto fetched_snapshot = from_wire(snapshot, context);
    const auto fetched = from_wire(fetch, context);
    const auto added = from_wire(add, context);

    EXPECT_EQ(std::get<1>(begun).error_code, WireError::inconsistent_cluster_id);
    EXPECT_EQ(std::get<1>(fetched_snapshot).topics[0].partitions[0].error_code,
              WireError::unknown_topic_or_partition);
    EXPECT_EQ(std::get<1>(fetched).error_code, WireError::invalid_request);
    EXPECT_EQ(std::get<1>(added).error_message,
              R"(The given id "nosuch" doesn't match the cluster id "ours")");
}

// `quorum add` with the port for clients of a broker: the leader must not make it a voter.
TEST(WireTest, ANodeWithoutVoteRequestsSupportsNoKraftVersion) {
    protocol::ApiVersionsResponse response;
    response.supported_features = {{"kraft.version", 0, 1}};
    response.api_keys = {{protocol::FetchRequest::key, 0, 17}};
    const auto of_broker = from_wire(response, {});
    response.api_keys.push_back({protocol::VoteRequest::key, 0, 2});
    const auto of_controller = from_wire(response, {});

    EXPECT_EQ(std::get<ProbeResponse>(of_broker->response).kraft_version, (KraftRange{1, 0}));
    EXPECT_EQ(std::get<ProbeResponse>(of_controller->response).kraft_version, (KraftRange{0, 1}));
}

TEST(WireTest, RejectsAFetchResponseWithACorruptBatch) {
    protocol::FetchResponse response;
    response.responses = {{"__cluster_metadata", metadata_topic_id, {{}}}};
    response.responses[0].partitions[0].records =
        Payload(Bytes::from(std::vector<std::uint8_t>(100, 7)));

    EXPECT_FALSE(from_wire(response, {}));
}

}  // namespace
}  // namespace glasslog::raft

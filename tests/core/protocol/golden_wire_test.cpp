// Messages captured from Apache Kafka 4.3.1 and its clients are decoded completely and encoded to
// the same bytes. tests/golden/wire has all captures, and a selection in exchanges.txt.

#include "core/base/check.hpp"
#include "core/protocol/batch/batch_validation.hpp"
#include "core/protocol/codec/codec.hpp"
#include "core/protocol/frame.hpp"
#include "core/protocol/message.hpp"
#include "core/protocol/messages/cluster/envelope.hpp"
#include "core/protocol/messages/cluster/principal.hpp"
#include "core/protocol/messages/partitions/fetch.hpp"
#include "core/protocol/messages/partitions/produce.hpp"
#include "core/protocol/messages/quorum/fetch_snapshot.hpp"
#include "tests/support/golden.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <filesystem>
#include <set>
#include <sstream>

namespace glasslog::protocol {
namespace {

Bytes from_hex(std::string_view text) {
    const auto digit = [](char c) { return c <= '9' ? c - '0' : c - 'a' + 10; };
    std::vector<std::uint8_t> bytes;
    for (std::size_t i = 0; i + 1 < text.size(); i += 2)
        bytes.push_back(static_cast<std::uint8_t>(digit(text[i]) * 16 + digit(text[i + 1])));
    return Bytes::from(std::move(bytes));
}

// A captured request and its response.
struct Captured {
    ApiKey key{};
    Version version;
    std::string client;
    std::size_t trailing = 0;  // bytes after the body of the request
    Bytes request;
    std::optional<Bytes> response;

    std::string text() const {
        return fmt::format("{} version {} of {}", api_name(key), version, client);
    }
};

std::vector<Captured> selection() {
    std::istringstream in{std::string(as_text(support::golden("wire/exchanges.txt").view()))};
    std::vector<Captured> all;
    for (std::string line; std::getline(in, line);) {
        if (line.starts_with('#')) continue;
        std::istringstream words(line);
        std::int16_t key = 0;
        std::int16_t version = 0;
        std::string request;
        std::string response;
        Captured captured;
        words >> key >> version >> captured.client >> captured.trailing >> request >> response;
        captured.key = ApiKey{key};
        captured.version = Version{version};
        captured.request = from_hex(request);
        if (response != "-") captured.response = from_hex(response);
        all.push_back(std::move(captured));
    }
    return all;
}

std::vector<Captured> everything() {
    std::vector<Captured> all;
    const std::string folder = support::golden_path("wire/captures");
    for (const auto& file : std::filesystem::recursive_directory_iterator(folder)) {
        if (file.path().extension() != ".gz") continue;
        std::ifstream in(file.path(), std::ios::binary);
        const std::vector<std::uint8_t> packed(std::istreambuf_iterator<char>(in), {});
        const auto text = decompress(Compression::gzip, packed, std::size_t{1} << 28);
        std::istringstream lines{std::string(as_text(text.value().view()))};
        for (std::string line; std::getline(lines, line);) {
            const auto json = nlohmann::json::parse(line);
            const ApiKey key{json["api_key"].get<std::int16_t>()};
            Captured captured{.key = key,
                              .version = Version{json["version"].get<std::int16_t>()},
                              .client = json["client"],
                              .trailing = json.value("request_trailing_bytes", std::size_t{0}),
                              .request = from_hex(json["request_hex"].get<std::string>())};
            if (json["response_hex"].is_string()) {
                captured.response = from_hex(json["response_hex"].get<std::string>());
            }
            all.push_back(std::move(captured));
        }
    }
    return all;
}

// Checks the batches of a records field: all complete (except the last one), with the right CRC and
// record count.
void expect_sound_batches(ByteView records, const std::string& where) {
    while (!records.empty()) {
        const auto batch = BatchView::read(records);
        if (!batch) {
            EXPECT_EQ(batch.error(), BatchFault::incomplete) << where;
            return;
        }
        EXPECT_TRUE(batch->is_crc_right()) << where;
        const auto section = RecordSection::open(*batch, std::size_t{1} << 26);
        ASSERT_TRUE(section.has_value()) << where;
        RecordIterator each = section->records();
        std::int32_t count = 0;
        while (each.next())
            ++count;
        EXPECT_FALSE(each.error().has_value()) << where;
        EXPECT_EQ(count, batch->record_count()) << where;
        records = records.subspan(batch->size());
    }
}

void expect_sound_records(const ProduceRequest& request, const std::string& where) {
    for (const auto& topic : request.topic_data) {
        for (const auto& partition : topic.partition_data) {
            if (!partition.records) continue;
            const auto batch = BatchView::read(partition.records->flatten().view());
            // One sample deliberately has a wrong CRC; all captures include a batch of magic 1.
            if (batch && batch->is_crc_right()) {
                expect_sound_batches(partition.records->flatten().view(), where);
            }
        }
    }
}

void expect_sound_records(const FetchResponse& response, const std::string& where) {
    for (const auto& topic : response.responses) {
        for (const auto& partition : topic.partitions) {
            if (!partition.records) continue;
            expect_sound_batches(partition.records->flatten().view(), where);
        }
    }
}

void expect_sound_records(const FetchSnapshotResponse& response, const std::string& where) {
    for (const auto& topic : response.topics) {
        for (const auto& piece : topic.partitions) {
            if (piece.position != 0) continue;  // starts inside a batch
            expect_sound_batches(piece.unaligned_records.flatten().view(), where);
        }
    }
}

// Batches that BatchBuilder builds from the same records with the same bytes. Glasslog and kafkajs
// set other timestamps; compressed bytes depend on the library.
bool is_rebuildable(const BatchView& batch, std::string_view client) {
    return batch.is_crc_right() && batch.compression() == Compression::none &&
           (client.starts_with("java") || client == "librdkafka");
}

int batches_rebuilt(const ProduceRequest& request, std::string_view client) {
    int count = 0;
    for (const auto& topic : request.topic_data) {
        for (const auto& partition : topic.partition_data) {
            const Bytes records = partition.records.value_or(Payload()).flatten();
            const auto batch = BatchView::read(records.view());
            if (!batch || !is_rebuildable(*batch, client)) continue;
            const auto again = rebuilt(*batch, Compression::none, std::size_t{1} << 26);
            EXPECT_EQ(to_hex(again.value().view()), to_hex(batch->bytes())) << client;
            ++count;
        }
    }
    return count;
}

const MessageFacts& facts_of(ApiKey key, MessageKind kind) {
    for (const MessageFacts* facts : all_messages()) {
        if (facts->head.kind == kind && facts->head.key == to_wire(key)) return *facts;
    }
    UNREACHABLE("{} is not declared", api_name(key));
}

// For the messages with records. Produce and Fetch also have codecs that do not use the table.
template <typename Message>
void check_typed(const MessageFacts& facts,
                 const Bytes& body,
                 Version version,
                 const std::string& where) {
    if (facts.head.name != Message::message_name) return;
    const auto decoded = decode<Message>(body, version);
    ASSERT_TRUE(decoded.has_value()) << where << ": " << decoded.error().text();
    EXPECT_EQ(encode(*decoded, version).flatten(), body) << where;
    if constexpr (requires { expect_sound_records(*decoded, where); })
        expect_sound_records(*decoded, where);
}

void expect_same_bytes(const MessageFacts& facts,
                       const Bytes& body,
                       Version version,
                       std::size_t trailing,
                       const std::string& where) {
    const AnyMessage message = facts.make();
    std::size_t size = 0;
    const auto error = decode_message(facts, body, version, message.get(), size);
    ASSERT_FALSE(error.has_value()) << where << ": " << error->text();
    EXPECT_EQ(size + trailing, body.size()) << where;
    const Bytes again = encode_message(facts, message.get(), version).flatten();
    EXPECT_EQ(to_hex(again.view()), to_hex(body.view().first(size))) << where;
    check_typed<ProduceRequest>(facts, again, version, where);
    check_typed<ProduceResponse>(facts, again, version, where);
    check_typed<FetchRequest>(facts, again, version, where);
    check_typed<FetchResponse>(facts, again, version, where);
    check_typed<FetchSnapshotResponse>(facts, again, version, where);
}

void check_exchange(const Captured& captured) {
    const auto request = decode_request_frame(captured.request);
    ASSERT_TRUE(request.has_value()) << captured.text();
    EXPECT_EQ(request->header.request_api_version, captured.version);
    expect_same_bytes(facts_of(captured.key, MessageKind::request),
                      request->body,
                      captured.version,
                      captured.trailing,
                      captured.text() + ", request");
    const Payload framed = encode_request_frame(request->header, Payload(request->body));
    EXPECT_EQ(framed.flatten().slice(length_prefix_size, framed.size() - length_prefix_size),
              captured.request)
        << captured.text();
    if (!captured.response) return;
    const auto response = decode_response_frame(captured.key, captured.version, *captured.response);
    ASSERT_TRUE(response.has_value()) << captured.text();
    EXPECT_EQ(response->correlation_id, request->header.correlation_id) << captured.text();
    // Kafka responds in version 0 to an unsupported version of ApiVersions.
    const Version answered = find_api(captured.key)->advertised.contains(captured.version)
                                 ? captured.version
                                 : Version{0};
    expect_same_bytes(facts_of(captured.key, MessageKind::response),
                      response->body,
                      answered,
                      0,
                      captured.text() + ", response");
}

// Returns the pairs of API key and version that were checked.
std::set<std::pair<ApiKey, Version>> check_all(const std::vector<Captured>& all) {
    std::set<std::pair<ApiKey, Version>> seen;
    for (const Captured& captured : all) {
        seen.emplace(captured.key, captured.version);
        check_exchange(captured);
    }
    return seen;
}

TEST(GoldenWireTest, ReencodesCapturedMessagesToTheSameBytes) {
    EXPECT_EQ(check_all(selection()).size(), 300U);
}

TEST(GoldenWireTest, ReencodesAllCapturedMessagesToTheSameBytes) {
    EXPECT_EQ(check_all(everything()).size(), 302U);
}

EnvelopeRequest envelope_of(const Captured& captured) {
    const auto frame = decode_request_frame(captured.request);
    return decode<EnvelopeRequest>(frame.value().body, captured.version).value();
}

// The request and the response inside an envelope.
Captured forwarded(const Captured& captured) {
    const Bytes request = envelope_of(captured).request_data;
    const auto frame = decode_response_frame(captured.key, captured.version, *captured.response);
    const auto answer = decode<EnvelopeResponse>(frame.value().body, captured.version);
    return {.key = ApiKey{load_be<std::int16_t>(request.data())},
            .version = Version{load_be<std::int16_t>(request.data() + 2)},
            .client = captured.client,
            .request = request,
            .response = answer.value().response_data};
}

TEST(GoldenWireTest, DecodesRequestsInsideCapturedEnvelopes) {
    std::set<ApiKey> seen;
    for (const Captured& captured : everything()) {
        if (captured.key != EnvelopeRequest::key || !captured.response) continue;
        const Bytes principal = envelope_of(captured).request_principal.value();
        const auto who =
            decode<DefaultPrincipalData>(principal.slice(2, principal.size() - 2),
                                         Version{load_be<std::int16_t>(principal.data())});
        ASSERT_TRUE(who.has_value()) << captured.text();
        EXPECT_EQ(who->type, "User");
        const Captured inner = forwarded(captured);
        seen.insert(inner.key);
        check_all({inner});
    }
    EXPECT_GE(seen.size(), 10U);
}

TEST(GoldenWireTest, BatchBuilderBuildsTheSameBytesAsClients) {
    int count = 0;
    for (const Captured& captured : selection()) {
        if (captured.key != ProduceRequest::key) continue;
        const auto frame = decode_request_frame(captured.request);
        const auto request = decode<ProduceRequest>(frame.value().body, captured.version);
        count += batches_rebuilt(request.value(), captured.client);
    }
    EXPECT_GE(count, 4);
}

TEST(GoldenWireTest, RejectsTruncatedCapturedRequests) {
    for (const Captured& captured : selection()) {
        if (captured.request.size() > 200) continue;
        for (std::size_t size = 0; size + captured.trailing < captured.request.size(); ++size) {
            const auto frame = decode_request_frame(captured.request.slice(0, size));
            if (!frame) continue;
            EXPECT_FALSE(describe(captured.key, captured.version, Side::request, frame->body))
                << captured.text();
        }
    }
}

}  // namespace
}  // namespace glasslog::protocol

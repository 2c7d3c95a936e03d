// Frames, the table of APIs and the error codes, compared with Apache Kafka 4.3.1.

#include "core/protocol/frame.hpp"

#include "core/protocol/errors.hpp"
#include "core/protocol/messages/api_versions.hpp"
#include "core/protocol/messages/partitions/fetch.hpp"
#include "core/protocol/messages/topics/metadata.hpp"
#include "tests/support/golden.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <sstream>

namespace glasslog::protocol {
namespace {

// The lines of a golden text file without comments.
std::vector<std::string> golden_lines(const std::string& path) {
    std::istringstream in{std::string(as_text(support::golden(path).view()))};
    std::vector<std::string> lines;
    for (std::string line; std::getline(in, line);) {
        if (!line.starts_with('#')) lines.push_back(line);
    }
    return lines;
}

std::string advertised_line(const Api& api) {
    return fmt::format("{} {} {} {}",
                       to_wire(api.key),
                       api.name,
                       api.advertised.first,
                       api.advertised.last);
}

// Listeners and advertised versions of each API are those of Kafka.
void expect_kafkas_versions(ListenerKind kind, const std::string& golden_file) {
    const std::vector<std::string> known = golden_lines(golden_file);
    for (const Api& api : apis()) {
        if (api.served_on == ListenerKinds{}) continue;
        const bool is_advertised = std::ranges::find(known, advertised_line(api)) != known.end();
        EXPECT_EQ(is_advertised, api.listener_kinds.contains(kind)) << advertised_line(api);
    }
}

TEST(ApiTest, AdvertisesTheVersionsOfAKafkaBroker) {
    expect_kafkas_versions(ListenerKind::broker, "wire/advertised_by_brokers.txt");
}

TEST(ApiTest, AdvertisesTheVersionsOfAKafkaController) {
    expect_kafkas_versions(ListenerKind::controller, "wire/advertised_by_controllers.txt");
}

TEST(ApiTest, ServesAllApisOfAKafkaBroker) {
    for (const std::string& line : golden_lines("wire/advertised_by_brokers.txt")) {
        const Api* api = find_api(ApiKey{static_cast<std::int16_t>(std::stoi(line))});

        ASSERT_NE(api, nullptr) << line;
        EXPECT_TRUE(api->served_on.broker) << line;
    }
}

TEST(ApiTest, HeaderVersionsFollowTheFlexibleOnes) {
    EXPECT_EQ(request_header_version(FetchRequest::key, Version{11}), Version{1});
    EXPECT_EQ(request_header_version(FetchRequest::key, Version{12}), Version{2});
    EXPECT_EQ(response_header_version(FetchRequest::key, Version{11}), Version{0});
    EXPECT_EQ(response_header_version(FetchRequest::key, Version{12}), Version{1});
    EXPECT_EQ(request_header_version(ApiVersionsRequest::key, Version{99}), Version{2});
    EXPECT_EQ(response_header_version(ApiVersionsRequest::key, Version{4}), Version{0});
    EXPECT_EQ(request_header_version(ApiKey{250}, Version{0}), std::nullopt);
}

TEST(ApiTest, DescribesInitialMessagesOfAllApis) {
    for (const Api& api : apis()) {
        for (int v = api.versions.first; v <= api.versions.last; ++v) {
            const Version version{static_cast<std::int16_t>(v)};
            for (const Side side : {Side::request, Side::response}) {
                const Bytes body = encode_initial(api.key, version, side).flatten();

                const auto text = describe(api.key, version, side, body);

                ASSERT_TRUE(text.has_value()) << api.name << ' ' << v;
                EXPECT_TRUE(text->starts_with('{') && text->ends_with('}')) << *text;
            }
        }
    }
}

TEST(ErrorsTest, HaveTheNamesOfKafka) {
    const std::vector<std::string> known = golden_lines("wire/errors.txt");
    ASSERT_EQ(known.size(), 138U);
    for (const std::string& line : known) {
        std::istringstream words(line);
        int code = 0;
        std::string code_name;
        std::string retry;
        words >> code >> code_name >> retry;

        EXPECT_EQ(name(static_cast<WireError>(code)), code_name);
        EXPECT_EQ(is_retriable(static_cast<WireError>(code)), retry == "retriable") << code_name;
    }
    EXPECT_EQ(name(static_cast<WireError>(-2)), "");
    EXPECT_EQ(name(static_cast<WireError>(137)), "");
    EXPECT_FALSE(is_retriable(static_cast<WireError>(137)));
}

TEST(FrameTest, RoundTripsARequest) {
    const RequestHeader header{MetadataRequest::key, Version{12}, CorrelationId{7}, "me"};
    const Bytes body = encode_initial(MetadataRequest::key, Version{12}, Side::request).flatten();

    const Bytes sent = encode_request_frame(header, Payload(body)).flatten();
    const auto frame = decode_request_frame(sent.slice(4, sent.size() - 4));

    EXPECT_EQ(load_be<std::int32_t>(sent.data()), static_cast<std::int32_t>(sent.size()) - 4);
    ASSERT_TRUE(frame.has_value());
    EXPECT_EQ(frame->header, header);
    EXPECT_EQ(frame->body, body);
}

TEST(FrameTest, RoundTripsAHeaderWithAnUnsupportedVersion) {
    const RequestHeader header{ApiVersionsRequest::key,
                               Version{99},
                               CorrelationId{7},
                               std::nullopt};

    const Bytes sent = encode_request_frame(header, Payload()).flatten();
    const auto frame = decode_request_frame(sent.slice(4, sent.size() - 4));

    ASSERT_TRUE(frame.has_value());
    EXPECT_EQ(frame->header, header);
}

TEST(FrameTest, RejectsAnUnsupportedApi) {
    const std::vector<std::uint8_t> unknown{0, 250, 0, 5, 0, 0, 0, 1, 0xFF, 0xFF};

    EXPECT_EQ(decode_request_frame(Bytes::from(unknown)).error().what, "API 250 is not supported");
    EXPECT_FALSE(decode_request_frame(Bytes()).has_value());
}

TEST(FrameTest, RoundTripsAResponse) {
    const ResponseTo request{FetchRequest::key, Version{12}, CorrelationId{41}};
    const Bytes body = encode_initial(FetchRequest::key, Version{12}, Side::response).flatten();

    const Bytes sent = encode_response_frame(request, Payload(body)).flatten();
    const Bytes frame = sent.slice(4, sent.size() - 4);
    const auto back = decode_response_frame(FetchRequest::key, Version{12}, frame);

    ASSERT_TRUE(back.has_value());
    EXPECT_EQ(back->correlation_id, CorrelationId{41});
    EXPECT_EQ(back->body, body);
    EXPECT_EQ(peek_response_correlation_id(frame.view()), CorrelationId{41});
    EXPECT_EQ(peek_response_correlation_id(frame.view().first(3)), std::nullopt);
}

}  // namespace
}  // namespace glasslog::protocol

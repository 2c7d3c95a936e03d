#include "sim/checkers/servers/exchange.hpp"

#include "sim/checkers/servers/api_table.hpp"

#include <fmt/format.h>

#include <bit>
#include <cstdlib>

namespace glasslog::sim::servers {
namespace {

constexpr std::size_t printed_bytes_max = 700;

std::string printed_start(const protocol::MessageFacts& facts,
                          const void* message,
                          const Asked& asked) {
    return protocol::print_message(facts, message, asked.header.request_api_version)
        .substr(0, printed_bytes_max);
}

// Converts UTF-8 to UTF-16. A byte that begins no character, and an incomplete character, become
// U+FFFD. The broker's own function is not used, so that its mistakes are found.
std::u16string java_string_of(std::string_view text) {
    std::u16string units;
    for (std::size_t at = 0; at < text.size();) {
        const auto lead = static_cast<std::uint8_t>(text[at++]);
        const int length = std::countl_one(lead);
        std::uint32_t code = lead & (0x7FU >> length);
        int missing = length > 4 ? 0 : length - 1;
        for (; missing > 0 && at < text.size() && (text[at] & 0xC0) == 0x80; --missing)
            code = code * 64 + static_cast<std::uint8_t>(text[at++]) % 64U;
        if (length == 1 || length > 4 || missing > 0) code = 0xFFFD;
        if (code > 0xFFFF) units += static_cast<char16_t>(0xD7C0 + code / 1024);
        units += static_cast<char16_t>(code > 0xFFFF ? 0xDC00 + code % 1024 : code);
    }
    return units;
}

}  // namespace

const metadata::Topic* topic_named(const metadata::Image& image, const NamedPartition& named) {
    return named.topic_id.is_zero() ? image.find_topic(named.topic)
                                    : image.find_topic(named.topic_id);
}

bool may_have_quota(const metadata::Image& image,
                    const std::string& client_id,
                    broker::QuotaKind kind) {
    const std::string_view key = broker::quota_kind_names[static_cast<std::size_t>(kind)];
    bool is_found = false;
    image.security.quotas.for_each([&](const metadata::QuotaName& name, const auto& /*record*/) {
        const auto named = name.entity.find("client-id");
        const bool is_of_other =
            named != name.entity.end() && named->second.value_or(client_id) != client_id;
        is_found = is_found || (name.quota == key && !is_of_other);
    });
    return is_found;
}

void FetchSession::follow(const protocol::FetchRequest& request) {
    const bool continues = request.session_epoch > 0 && request.session_id == id &&
                           request.session_epoch == next_epoch;
    if (!continues) {
        positions.clear();
        is_complete = request.session_epoch <= 0;
    }
    next_epoch = request.session_epoch == INT32_MAX ? 1 : request.session_epoch + 1;
    for (const auto& topic : request.topics) {
        for (const auto& asked : topic.partitions)
            positions[{topic.topic, topic.topic_id, asked.partition}].asked = asked;
    }
    if (request.session_epoch <= 0) return;
    for (const auto& topic : request.forgotten_topics_data) {
        for (const PartitionIndex index : topic.partitions)
            positions.erase({topic.topic, topic.topic_id, index});
    }
}

std::string Asked::text() const {
    return fmt::format("{} version {} was {}",
                       protocol::api_name(header.request_api_key),
                       header.request_api_version,
                       printed_start(*rules->request, body.get(), *this));
}

NodeId fetcher_of(const Asked& fetch) {
    const auto& request = fetch.as<protocol::FetchRequest>();
    const bool has_state = fetch.header.request_api_version.value() >= 15;
    return has_state ? request.replica_state.replica_id : request.replica_id;
}

PartitionIndex home_of(std::string_view key, const metadata::Topic& topic) {
    std::uint32_t hash = 0;
    for (const char16_t unit : java_string_of(key))
        hash = 31 * hash + unit;
    const auto java_hash = static_cast<std::int32_t>(hash);
    const auto count = static_cast<std::int32_t>(topic.partitions.size());
    return PartitionIndex(java_hash == INT32_MIN ? 0 : std::abs(java_hash) % count);
}

const ReplicaMirror* find_home(const ServerView& server,
                               const metadata::Image& image,
                               std::string_view topic,
                               std::string_view key) {
    const metadata::Topic* const found = image.find_topic(topic);
    if (found == nullptr) return nullptr;
    const auto mirror = server.replicas.find({found->id, home_of(key, *found)});
    return mirror == server.replicas.end() ? nullptr : &mirror->second;
}

const metadata::Topic* Exchange::lasting_topic(const NamedPartition& named) const {
    const metadata::Topic* const before = topic_named(*asked.image, named);
    if (before == nullptr || before->find(named.index) == nullptr) return nullptr;
    return image->find_topic(before->id);
}

const ReplicaMirror* Exchange::replica(const NamedPartition& named) const {
    const metadata::Topic* const topic = lasting_topic(named);
    if (topic == nullptr) return nullptr;
    const auto found = server.replicas.find({topic->id, named.index});
    const bool lasts = found != server.replicas.end() && found->second.has_existed_since(arrival());
    return lasts ? &found->second : nullptr;
}

void Exchange::report(const Property& property,
                      const Complaint& complaint,
                      const ReplicaMirror* mirror) const {
    if (!complaint && mirror != nullptr && mirror->end() <= Offset(0)) return;
    if (!complaint) return server.report(property, complaint);
    server.report(property,
                  fmt::format("{}; {}, and its response is {}",
                              *complaint,
                              asked.text(),
                              printed_start(*asked.rules->response, answer, asked)),
                  mirror);
}

Exchange::Home Exchange::led_home(const Property& property,
                                  std::string_view topic,
                                  std::string_view key) const {
    const ReplicaMirror* const mirror = find_home(server, *image, topic, key);
    if (mirror == nullptr || !mirror->has_existed_since(arrival())) return {};
    const Offset committed_end = mirror->committed_since(arrival());
    if (committed_end == no_offset) {
        report(property, "the broker responds as the coordinator, but has not led", mirror);
        return {};
    }
    const auto log = server.coordinators.find(mirror->replica().id());
    if (log == server.coordinators.end() || !mirror->has_only_grown_since(arrival())) return {};
    return {mirror, log->second.get(), committed_end};
}

Complaint Exchange::unconfirmed(const char* claim) {
    return fmt::format("the response says that {}, but no committed record does", claim);
}

}  // namespace glasslog::sim::servers

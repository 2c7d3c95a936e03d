#include "sim/checkers/servers/exchange.hpp"

#include "sim/checkers/servers/api_table.hpp"

#include <fmt/format.h>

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

std::optional<PartitionIndex> home_of(std::string_view key, const metadata::Topic& topic) {
    std::uint32_t hash = 0;
    for (const char character : key) {
        const auto unit = static_cast<std::uint8_t>(character);
        if (unit > INT8_MAX) return std::nullopt;
        hash = 31 * hash + unit;
    }
    const auto java_hash = static_cast<std::int32_t>(hash);
    const auto count = static_cast<std::int32_t>(topic.partitions.size());
    return PartitionIndex(java_hash == INT32_MIN ? 0 : std::abs(java_hash) % count);
}

const ReplicaMirror* find_home(const ServerView& server,
                               const metadata::Image& image,
                               std::string_view topic,
                               std::string_view key) {
    const metadata::Topic* const found = image.find_topic(topic);
    const auto index = found == nullptr ? std::nullopt : home_of(key, *found);
    if (!index) return nullptr;
    const auto mirror = server.replicas.find({found->id, *index});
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

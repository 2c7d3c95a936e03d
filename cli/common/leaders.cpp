#include "cli/common/leaders.hpp"

#include <fmt/format.h>

namespace glasslog::cli {

Expected<std::set<client::TopicPartition>, client::ClientError> without_leader(
    Session& session,
    client::Admin& admin,
    std::set<client::TopicPartition> partitions,
    bool is_kafka_format) {
    constexpr Duration election_time = Duration::seconds(5);
    constexpr Duration pause = Duration::milliseconds(200);
    const runtime::Runtime runtime = session.runtime();
    const Instant deadline =
        runtime.clock.now() + (is_kafka_format ? election_time : session.config().request_timeout);
    for (const client::TopicPartition& partition : partitions)
        admin.cluster().watch(partition.topic);
    while (!partitions.empty()) {
        TRY(session.wait<void>([&](auto done) { admin.cluster().refresh(std::move(done)); }));
        std::erase_if(partitions, [&](const client::TopicPartition& partition) {
            return static_cast<bool>(admin.cluster().view().leader_of(partition));
        });
        if (partitions.empty() || runtime.clock.now() >= deadline) break;
        if (!session.pause(pause))
            return Unexpected{
                client::ClientError{.cause = client::Cause::closed, .detail = "interrupted"}};
    }
    return partitions;
}

client::ClientError no_leader_error(const std::set<client::TopicPartition>& partitions) {
    const std::string others =
        partitions.size() > 1 ? fmt::format(" and {} more", partitions.size() - 1) : "";
    return client::refused(protocol::WireError::leader_not_available,
                           partitions.begin()->text() + others);
}

}  // namespace glasslog::cli

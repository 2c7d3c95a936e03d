#include "cli/common/leaders.hpp"

#include <fmt/format.h>

namespace glasslog::cli {

Expected<std::set<client::TopicPartition>, client::ClientError> without_leader(
    Session& session, client::Admin& admin, std::set<client::TopicPartition> partitions) {
    constexpr int attempt_count = 15;
    constexpr Duration pause = Duration::milliseconds(200);
    for (const client::TopicPartition& partition : partitions)
        admin.cluster().watch(partition.topic);
    for (int attempt = 0; attempt < attempt_count && !partitions.empty(); ++attempt) {
        if (attempt > 0 && !session.pause(pause))
            return Unexpected{
                client::ClientError{.cause = client::Cause::closed, .detail = "interrupted"}};
        TRY(session.wait<void>([&](auto done) { admin.cluster().refresh(std::move(done)); }));
        std::erase_if(partitions, [&](const client::TopicPartition& partition) {
            return static_cast<bool>(admin.cluster().view().leader_of(partition));
        });
    }
    return partitions;
}

client::ClientError no_leader_error(const std::set<client::TopicPartition>& partitions) {
    const std::string others =
        partitions.size() > 1 ? fmt::format(" and {} more", partitions.size() - 1) : "";
    return client::refused(
        protocol::WireError::leader_not_available,
        fmt::format("{}{}; see: glasslog status", partitions.begin()->text(), others));
}

}  // namespace glasslog::cli

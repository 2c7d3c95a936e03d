#pragma once

// The files of a backup. topics/NAME/PARTITION.log has record batches with the original offsets.
// manifest.json has all else. It is written last, so a backup without it is incomplete.

#include "cli/common/exit_code.hpp"
#include "core/client/admin/access.hpp"
#include "core/client/admin/quotas.hpp"
#include "core/client/records.hpp"
#include "core/protocol/batch/batch_builder.hpp"

#include <functional>

namespace glasslog::cli::backup {

// Why a command ends. `request` is set if a request has failed; `text` is then optional advice.
struct Failure {
    explicit Failure(client::ClientError error, std::string advice = {})
        : text(std::move(advice)), request(std::move(error)) {}

    explicit Failure(const IoError& error) : text(error.text()) {}

    explicit Failure(const InputError& error) : text(error.text()), code(ExitCode::unusable) {}

    explicit Failure(std::string message) : text(std::move(message)) {}

    std::string text;
    std::optional<client::ClientError> request;
    ExitCode code = ExitCode::failed;
};

template <typename T = void>
using Result = Expected<T, Failure>;

using Settings = std::map<std::string, std::string>;

struct SavedPartition {
    std::int64_t record_count = 0;
    std::uint32_t crc = 0;  // covers the whole file, because the CRC of a batch omits its offset
};

struct SavedTopic {
    std::int16_t replication_factor = 0;
    Settings settings;
    std::vector<SavedPartition> partitions;
};

struct SavedOffset {
    client::TopicPartition at;
    Offset offset;
};

struct SavedGroup {
    bool is_share = false;
    std::vector<SavedOffset> offsets;
};

struct SavedQuota {
    client::QuotaEntity entity;
    client::Quotas values;
};

// What belongs to no topic. --topic leaves it out.
struct SavedCluster {
    Settings defaults;
    std::map<std::string, Settings> group_settings;
    std::vector<SavedQuota> quotas;
    client::Acls acls;
    std::vector<std::string> users;
};

struct Manifest {
    std::string cluster_id;
    std::int64_t time_ms = 0;
    std::map<std::string, SavedTopic> topics;
    std::map<std::string, SavedGroup> groups;
    std::optional<SavedCluster> cluster;
    std::vector<std::string> warnings;

    std::vector<client::TopicPartition> partitions() const;
    SavedPartition& at(const client::TopicPartition& partition);
    std::int64_t record_count() const;
    std::uint32_t checksum() const;

    // Removes the offsets in topics that are not in `topics`, and then the groups without offsets.
    void trim_groups();
};

Result<> write_manifest(const std::string& directory, const Manifest& manifest);
Result<Manifest> read_manifest(const std::string& directory);

inline constexpr std::size_t batch_bytes_max = 256 * 1024 * 1024;

std::string path_of(const std::string& directory, const client::TopicPartition& partition);

// Visits the records of a file in order, with one batch in memory. Fails if the file is damaged,
// possibly only after the last record.
Result<> read_records(const std::string& path,
                      const SavedPartition& saved,
                      const std::function<Result<>(const client::ConsumedRecord&)>& visit);

// Collects records with consecutive offsets into batches. The same records give the same batches.
class Batcher {
public:
    using Sink = std::function<Result<>(const Bytes& batch, Offset first, Offset end)>;

    // With a producer id, the batches are for Produce, and offsets become their sequence numbers.
    Batcher(ProducerId producer, Sink sink) : producer_(producer), sink_(std::move(sink)) {}

    Result<> add(const client::ConsumedRecord& record, Offset offset);
    Result<> flush();

private:
    ProducerId producer_;
    Sink sink_;
    std::optional<protocol::BatchBuilder> builder_;
    Offset end_;
};

}  // namespace glasslog::cli::backup

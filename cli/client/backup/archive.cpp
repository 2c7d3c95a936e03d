#include "cli/client/backup/archive.hpp"

#include "cli/common/json.hpp"
#include "core/base/encoding/base64.hpp"
#include "core/base/encoding/crc32c.hpp"
#include "core/client/consumer/fetcher.hpp"
#include "core/os/io_error.hpp"
#include "core/os/process.hpp"
#include "core/protocol/codec/limits.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>

namespace glasslog::cli::backup {
namespace {

constexpr int manifest_format = 1;
constexpr std::size_t manifest_bytes_max = 256 * 1024 * 1024;
constexpr int manifest_depth_max = 16;
constexpr std::size_t full_batch_bytes = 512 * 1024;  // half of the least segment.bytes

// Names the members of each type once, for writing and for reading.
template <typename T>
void walk_saved(T& x, auto field) {
    if constexpr (std::same_as<const T, const SavedPartition>) {
        field("records", x.record_count);
        field("crc32c", x.crc);
    } else if constexpr (std::same_as<const T, const SavedTopic>) {
        field("replication_factor", x.replication_factor);
        field("settings", x.settings);
        field("partitions", x.partitions);
    } else if constexpr (std::same_as<const T, const SavedOffset>) {
        field("topic", x.at.topic);
        field("partition", x.at.partition);
        field("offset", x.offset);
    } else if constexpr (std::same_as<const T, const SavedGroup>) {
        field("share", x.is_share);
        field("offsets", x.offsets);
    } else if constexpr (std::same_as<const T, const SavedQuota>) {
        field("entity", x.entity);
        field("float64_bits", x.values);
    } else if constexpr (std::same_as<const T, const protocol::Acl>) {
        field("resource_type", x.type);
        field("pattern_type", x.pattern);
        field("resource", x.resource);
        field("principal", x.principal);
        field("host", x.host);
        field("operation", x.operation);
        field("permission", x.permission);
    } else if constexpr (std::same_as<const T, const SavedCluster>) {
        field("defaults", x.defaults);
        field("group_settings", x.group_settings);
        field("quotas", x.quotas);
        field("acls", x.acls);
        field("users", x.users);
    } else {
        field("cluster_id", x.cluster_id);
        field("time_ms", x.time_ms);
        field("topics", x.topics);
        field("groups", x.groups);
        field("cluster", x.cluster);
        field("warnings", x.warnings);
    }
}

// Clients may use any bytes in names, and JSON only has UTF-8. Such a text is saved in Base64.
constexpr std::string_view encoded_mark = "base64:";

std::string saved_text(const std::string& text) {
    if (is_utf8(as_bytes(text)) && !text.starts_with(encoded_mark)) return text;
    return std::string(encoded_mark) + encode_base64(as_bytes(text));
}

std::string loaded_text(std::string text) {
    if (text.starts_with(encoded_mark)) {
        if (const auto bytes = decode_base64(text.substr(encoded_mark.size())))
            text = as_text(bytes->view());
    }
    return text.substr(0, protocol::string_bytes_max);
}

template <typename T>
Json saved_json(const T& value) {
    Json json = Json::object();
    if constexpr (std::same_as<T, std::string>) {
        json = saved_text(value);
    } else if constexpr (std::is_scalar_v<T>) {
        json = value;
    } else if constexpr (is_strong<T>) {
        json = value.value();
    } else if constexpr (requires { value.has_value(); }) {
        json = value ? saved_json(*value) : Json();
    } else if constexpr (requires { typename T::mapped_type; }) {
        for (const auto& [key, one] : value)
            json[saved_text(key)] = saved_json(one);
    } else if constexpr (requires { value.begin(); }) {
        json = Json::array();
        for (const auto& one : value)
            json.push_back(saved_json(one));
    } else {
        walk_saved(value, [&](const char* key, const auto& one) { json[key] = saved_json(one); });
    }
    return json;
}

// Skips what is missing or has the wrong type. The checksum of the result then differs.
template <typename T>
void load_saved(Json& json, T& value) {
    if constexpr (std::same_as<T, bool>) {
        value = json.is_boolean() && json.get<bool>();
    } else if constexpr (std::is_scalar_v<T>) {
        if (json.is_number_integer()) value = static_cast<T>(json.get<std::int64_t>());
    } else if constexpr (is_strong<T>) {
        if (json.is_number_integer()) value = T(json.get<typename T::Representation>());
    } else if constexpr (std::same_as<T, std::string>) {
        if (json.is_string()) value = loaded_text(json.get<T>());
    } else if constexpr (requires { value.has_value(); }) {
        if (!json.is_null()) load_saved(json, value.emplace());
    } else if constexpr (requires { typename T::mapped_type; }) {
        for (const auto& one : json.items())
            load_saved(one.value(), value[loaded_text(one.key())]);
    } else if constexpr (requires { value.begin(); }) {
        for (Json& one : json)
            load_saved(one, value.emplace_back());
    } else if (json.is_object()) {
        walk_saved(value, [&](const char* key, auto& one) { load_saved(json[key], one); });
    }
}

// The library copies values recursively, so deep nesting would overflow the stack.
bool is_shallow_json(std::string_view text) {
    int depth = 0;
    bool is_quoted = false;
    for (std::size_t i = 0; i < text.size() && depth <= manifest_depth_max; ++i) {
        if (text[i] == '"') is_quoted = !is_quoted;
        if (!is_quoted && (text[i] == '[' || text[i] == '{')) ++depth;
        if (!is_quoted && (text[i] == ']' || text[i] == '}')) --depth;
        if (text[i] == '\\') ++i;
    }
    return depth == 0;
}

std::string manifest_text(const Manifest& manifest) {
    Json json;
    json["format"] = manifest_format;
    json["crc32c"] = manifest.checksum();
    json["backup"] = saved_json(manifest);
    return to_text(json) + "\n";
}

Unexpected<InputError> damaged_backup(const std::string& path, const std::string& why) {
    return {{path, "the backup is damaged: " + why, {}, "use another copy of it"}};
}

}  // namespace

std::vector<client::TopicPartition> Manifest::partitions() const {
    std::vector<client::TopicPartition> all;
    for (const auto& [name, topic] : topics) {
        for (std::int32_t i = 0; i < std::ssize(topic.partitions); ++i)
            all.push_back({name, PartitionIndex(i)});
    }
    return all;
}

SavedPartition& Manifest::at(const client::TopicPartition& partition) {
    const auto index = static_cast<std::size_t>(partition.partition.value());
    return topics.at(partition.topic).partitions.at(index);
}

std::int64_t Manifest::record_count() const {
    std::int64_t count = 0;
    for (const auto& [name, topic] : topics) {
        for (const SavedPartition& partition : topic.partitions)
            count = protocol::wrapping_sum(count, partition.record_count);
    }
    return count;
}

std::uint32_t Manifest::checksum() const {
    return crc32c(as_bytes(to_line(saved_json(*this))));
}

void Manifest::trim_groups() {
    const auto known = partitions();
    for (auto& [id, group] : groups) {
        std::erase_if(group.offsets, [&](const SavedOffset& one) {
            return !std::binary_search(known.begin(), known.end(), one.at);
        });
    }
    std::erase_if(groups, [](const auto& group) { return group.second.offsets.empty(); });
}

Result<> write_manifest(const std::string& directory, const Manifest& manifest) {
    TRY(os::replace_file(directory + "/manifest.json", as_bytes(manifest_text(manifest))));
    // A manifest that a restore would refuse must fail now, while the cluster still exists.
    TRY(read_manifest(directory));
    return {};
}

Result<Manifest> read_manifest(const std::string& directory) {
    const std::string path = directory + "/manifest.json";
    if (std::error_code error; !std::filesystem::is_regular_file(path, error)) {
        return Unexpected{InputError{path,
                                     error ? error.message() : "not a file",
                                     "a complete backup",
                                     "one that has failed or was interrupted has no manifest"}};
    }
    const Bytes bytes = TRY(os::read_file(path, manifest_bytes_max));
    const std::string_view text = as_text(bytes.view());
    Json json = is_shallow_json(text) ? Json::parse(text, nullptr, false) : Json();
    if (!json.is_object()) return damaged_backup(path, "invalid JSON");
    if (json["format"] != manifest_format)
        return Unexpected{InputError{path, "unknown format", {}, "use the version that wrote it"}};
    Manifest manifest;
    load_saved(json["backup"], manifest);
    for (const auto& [name, topic] : manifest.topics) {
        const auto is_illegal = [](char c) { return c == '/' || c <= ' ' || c > 'z'; };
        if (name == ".." || std::ranges::any_of(name, is_illegal) || topic.partitions.empty())
            return damaged_backup(path, "invalid topic");
    }
    // The checksum alone would miss a change in the name of a member whose value is 0 or empty.
    if (text != manifest_text(manifest)) return damaged_backup(path, "wrong checksum");
    return manifest;
}

std::string path_of(const std::string& directory, const client::TopicPartition& partition) {
    return fmt::format("{}/topics/{}/{}.log", directory, partition.topic, partition.partition);
}

Result<> read_records(const std::string& path,
                      const SavedPartition& saved,
                      const std::function<Result<>(const client::ConsumedRecord&)>& visit) {
    std::error_code error;
    const std::uintmax_t size = std::filesystem::file_size(path, error);
    if (error) return damaged_backup(path, error.message());
    std::ifstream file(path, std::ios::binary);
    if (!file) return Unexpected{os::io_error(errno, path, "open")};
    SavedPartition found;
    Offset next;
    for (std::uintmax_t at = 0; at < size;) {
        const auto invalid = [&] {
            return damaged_backup(path, fmt::format("invalid batch at byte {}", at));
        };
        constexpr std::size_t head = protocol::batch_length_end;
        std::vector<std::uint8_t> data(head);
        file.read(reinterpret_cast<char*>(data.data()), head);
        const auto length = load_be<std::uint32_t>(&data[8]);
        if (length > batch_bytes_max || head + length > size - at) return invalid();
        data.resize(head + length);
        file.read(reinterpret_cast<char*>(data.data() + head), length);
        const Bytes bytes = Bytes::from(std::move(data));
        const auto batch = protocol::BatchView::read(bytes.view());
        if (!file || !batch || batch->base_offset() < next ||
            batch->base_offset() > Offset(INT64_MAX / 2))
            return invalid();
        // Only a single record exceeds a full batch. This limits the memory for decoded records.
        const std::size_t bytes_max =
            batch->record_count() == 1 ? batch_bytes_max : full_batch_bytes;
        std::deque<client::ConsumedRecord> records;
        if (length > 2 * bytes_max ||
            !client::FetchedBatches(bytes, {}).decode_next({}, bytes_max, next, records))
            return invalid();
        for (const client::ConsumedRecord& record : records)
            TRY(visit(record));
        found = {found.record_count + std::ssize(records), crc32c(bytes.view(), found.crc)};
        at += bytes.size();
    }
    if (found.record_count == saved.record_count && found.crc == saved.crc) return {};
    return damaged_backup(path, "its records differ from those in the manifest");
}

Result<> Batcher::add(const client::ConsumedRecord& record, Offset offset) {
    const auto view = [](const std::optional<Bytes>& bytes) {
        return bytes ? std::optional(bytes->view()) : std::nullopt;
    };
    std::vector<protocol::HeaderView> headers;
    for (const client::Header& header : record.headers)
        headers.push_back({header.key, view(header.value)});
    const protocol::NewRecord added{record.timestamp.milliseconds(),
                                    view(record.key),
                                    view(record.value),
                                    headers};
    const std::size_t size = protocol::BatchBuilder::size_bound(added);
    if (builder_ && (offset != end_ || builder_->size() + size > full_batch_bytes)) TRY(flush());
    if (!builder_) {
        // A large record may fit into a segment only with strong compression.
        using enum protocol::Compression;
        protocol::BatchOptions options{.base_offset = offset,
                                       .compression = size > full_batch_bytes ? zstd : lz4};
        if (producer_ != no_producer_id) {
            options.base_offset = Offset(0);
            options.producer_id = producer_;
            options.producer_epoch = ProducerEpoch(0);
            options.base_sequence = Sequence(static_cast<std::int32_t>(offset.value() & INT32_MAX));
        }
        builder_.emplace(options);
    }
    builder_->append(added);
    end_ = offset + 1;
    return {};
}

Result<> Batcher::flush() {
    if (!builder_) return {};
    const Offset first = end_ - builder_->record_count();
    const Bytes batch = builder_->build();
    builder_.reset();
    return sink_(batch, first, end_);
}

}  // namespace glasslog::cli::backup

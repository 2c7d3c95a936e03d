#include "core/storage/checkpoints.hpp"

#include "core/base/text/json.hpp"
#include "core/base/text/parse.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <vector>

namespace glasslog::storage {

namespace {

// Reads lines from the front; the last newline may be missing.
class Lines {
public:
    explicit Lines(ByteView bytes) : size_(bytes.size()), rest_(as_text(bytes)) {}

    bool next(std::string_view& line) {
        if (rest_.empty()) return false;
        begin_ = size_ - rest_.size();
        const std::size_t end = std::min(rest_.find('\n'), rest_.size());
        line = rest_.substr(0, end);
        rest_.remove_prefix(std::min(end + 1, rest_.size()));
        if (line.ends_with('\r')) line.remove_suffix(1);
        return true;
    }

    // Position of the line that next() returned.
    std::size_t begin() const { return begin_; }

private:
    std::size_t size_;
    std::string_view rest_;
    std::size_t begin_ = 0;
};

struct CheckpointLine {
    PartitionName name;
    Offset offset;
};

std::optional<CheckpointLine> parse_checkpoint_line(std::string_view line) {
    const std::size_t first = line.find(' ');
    const std::size_t last = line.rfind(' ');
    if (first == 0 || first == std::string_view::npos || first == last) return std::nullopt;
    const auto index = parse_number<std::int32_t>(line.substr(first + 1, last - first - 1));
    const auto offset = parse_number<std::int64_t>(line.substr(last + 1));
    if (!index || *index < 0 || !offset || *offset < 0) return std::nullopt;
    return CheckpointLine{{std::string(line.substr(0, first)), PartitionIndex(*index)},
                          Offset(*offset)};
}

// Holds the "key=value" lines of a Java properties file. There, '#' and '!' begin comments, and a
// backslash escapes the next character.
using Properties = std::map<std::string, std::string>;

std::string unescaped(std::string_view text) {
    std::string out;
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (text[i] == '\\' && i + 1 < text.size()) ++i;
        out += text[i];
    }
    return out;
}

Properties parse_properties(ByteView text) {
    Properties properties;
    Lines lines(text);
    std::string_view line;
    while (lines.next(line)) {
        line = trim(line);
        if (line.empty() || line.front() == '#' || line.front() == '!') continue;
        const std::size_t sign = std::min(line.find_first_of("=:"), line.size());
        const std::string_view value = sign < line.size() ? line.substr(sign + 1) : "";
        properties[unescaped(trim(line.substr(0, sign)))] = unescaped(trim(value));
    }
    return properties;
}

DecodeError broken(const char* what, std::size_t at = 0) {
    return DecodeError{what, at};
}

}  // namespace

std::string encode_offset_checkpoint(const OffsetCheckpoint& offsets) {
    std::string text = fmt::format("0\n{}\n", offsets.size());
    for (const auto& [name, offset] : offsets)
        text += fmt::format("{} {} {}\n", name.topic, name.index, offset);
    return text;
}

Expected<OffsetCheckpoint, DecodeError> decode_offset_checkpoint(ByteView text) {
    Lines lines(text);
    std::string_view line;
    if (!lines.next(line) || parse_number<std::int32_t>(line) != 0)
        return Unexpected{broken("offset checkpoint: the version is not 0")};
    const bool has_count = lines.next(line);
    const auto count = has_count ? parse_number<std::int32_t>(line) : std::nullopt;
    if (!count || *count < 0)
        return Unexpected{
            broken("offset checkpoint: the number of lines is missing", lines.begin())};

    OffsetCheckpoint offsets;
    std::int32_t line_count = 0;
    while (lines.next(line)) {
        auto entry = parse_checkpoint_line(line);
        if (!entry)
            return Unexpected{
                broken("offset checkpoint: a line is not '<topic> <partition> <offset>'",
                       lines.begin())};
        offsets[std::move(entry->name)] = entry->offset;
        ++line_count;
    }
    // A file that has lost whole lines still parses, and only the count shows the damage. It is
    // refused as in Kafka. That saves no offset, since LogDirectory then ignores the whole file,
    // but the operator gets a warning.
    if (line_count != *count)
        return Unexpected{broken("offset checkpoint: the number of lines is wrong", text.size())};
    return offsets;
}

std::string encode_partition_metadata(const Uuid& topic_id) {
    return fmt::format("version: 0\ntopic_id: {}", topic_id);
}

Expected<Uuid, DecodeError> decode_partition_metadata(ByteView text) {
    const Properties properties = parse_properties(text);
    const auto version = properties.find("version");
    if (version == properties.end() || version->second != "0")
        return Unexpected{broken("partition.metadata: the version is not 0")};
    const auto id = properties.find("topic_id");
    const auto uuid = id == properties.end() ? std::nullopt : Uuid::parse(id->second);
    if (!uuid || uuid->is_zero())
        return Unexpected{broken("partition.metadata: topic_id is missing or invalid")};
    return *uuid;
}

std::string encode_meta_properties(const MetaProperties& properties) {
    std::string text = fmt::format("#\n{}={}\n",
                                   properties.is_of_zookeeper_mode ? "broker.id" : "node.id",
                                   properties.node_id);
    if (!properties.directory_id.is_zero())
        text += fmt::format("directory.id={}\n", properties.directory_id);
    text += fmt::format("version={}\ncluster.id={}\n",
                        properties.is_of_zookeeper_mode ? 0 : 1,
                        properties.cluster_id);
    return text;
}

Expected<MetaProperties, DecodeError> decode_meta_properties(ByteView text) {
    Properties found = parse_properties(text);
    const std::string version = found["version"];
    if (version != "0" && version != "1")
        return Unexpected{broken("meta.properties: the version is neither 0 nor 1")};
    // Version 0 is that of ZooKeeper mode.
    const char* const id_key = version == "0" ? "broker.id" : "node.id";
    const auto node_id = parse_number<std::int32_t>(found[id_key]);
    if (!node_id || *node_id < 0)
        return Unexpected{broken("meta.properties: node.id is missing or invalid")};
    const std::string cluster_id = found["cluster.id"];
    if (cluster_id.empty()) return Unexpected{broken("meta.properties: cluster.id is missing")};

    MetaProperties properties{.cluster_id = cluster_id,
                              .node_id = NodeId(*node_id),
                              .directory_id = {},
                              .is_of_zookeeper_mode = version == "0"};
    const std::string directory_id = found["directory.id"];
    if (!directory_id.empty()) {
        const auto uuid = Uuid::parse(directory_id);
        if (!uuid) return Unexpected{broken("meta.properties: directory.id is invalid")};
        properties.directory_id = *uuid;
    }
    return properties;
}

std::string encode_clean_shutdown(BrokerEpoch epoch) {
    return fmt::format("{{\"version\":0,\"brokerEpoch\":{}}}", epoch);
}

Expected<BrokerEpoch, DecodeError> decode_clean_shutdown(ByteView text) {
    const auto object = parse_json_object(as_text(text));
    if (!object || object->integer("version") != 0)
        return Unexpected{broken(".kafka_cleanshutdown: the version is not 0")};
    const auto epoch = object->integer("brokerEpoch");
    if (!epoch) return Unexpected{broken(".kafka_cleanshutdown: brokerEpoch is missing")};
    return BrokerEpoch(*epoch);
}

}  // namespace glasslog::storage

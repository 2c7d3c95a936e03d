#include "sim/checkers/queue_checks.hpp"

#include "core/config/values.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "sim/language/setup.hpp"
#include "sim/properties/log_files.hpp"
#include "sim/specification/groups.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string_view>

namespace glasslog::sim {
namespace {

void add_letters(const FileBatch& batch, const std::string& group, ShareHistory::Letters& letters) {
    const auto view = protocol::BatchView::read(batch.bytes.view());
    const auto section = protocol::RecordSection::open(*view, 1 << 24);
    if (!section) return;
    for (protocol::RecordIterator records = section->records(); records.next();) {
        std::map<std::string_view, std::string_view> texts;
        protocol::HeaderView header;
        for (protocol::HeaderIterator headers(records.record()); headers.next(header);)
            texts[header.key] = as_text(header.value.value_or(ByteView()));
        const auto offset = config::parse_integer(texts["__dlq.errors.offset"]);
        if (!offset || texts["__dlq.errors.group"] != group) continue;
        const std::string partition =
            fmt::format("{}-{}", texts["__dlq.errors.topic"], texts["__dlq.errors.partition"]);
        letters.offsets[partition].emplace(*offset);
    }
}

}  // namespace

bool QueueChecks::is_running_worker(const LoadSpec& load) const {
    World& world = cluster_.world();
    return std::holds_alternative<WorkerLoad>(load.work) &&
           world.is_running(*world.find_node(load.client));
}

// A record counts as finished when the start offset has passed it at the latest leader. What a
// former leader has finished may not have been stored.
std::optional<Evidence> QueueChecks::backlog_of(const LoadSpec& worker) const {
    const std::string& group = std::get<WorkerLoad>(worker.work).group;
    for (std::int32_t i = 0; i < find_topic(cluster_.setup(), worker.topic)->partitions; ++i) {
        const TopicPartition partition{worker.topic, PartitionIndex(i)};
        const Offset start = conditions_.share_history().start_of(group, partition);
        const Offset end(conditions_.partition(partition.text()).high_watermark);
        if (start >= end) continue;
        return Evidence{
            fmt::format("{}: the start offset of {} stays at {}, but the log ends at {}",
                        group,
                        partition.text(),
                        start,
                        end),
            {.partition = partition.text(), .offset = start, .group = group}};
    }
    return std::nullopt;
}

bool QueueChecks::have_drained(const GroupObstacles& obstacles) const {
    return std::ranges::none_of(cluster_.setup().loads, [&](const LoadSpec& load) {
        return is_running_worker(load) && obstacles.of(group_of_load(load)).empty() &&
               backlog_of(load);
    });
}

// The letters are read from the disks of the leaders. A compacted topic refuses those without a
// key.
ShareHistory::Letters QueueChecks::read_letters(const std::string& group,
                                                const std::string& topic) const {
    const Promises& promises = conditions_.history().promises();
    const TopicSpec* const spec = find_topic(cluster_.setup(), topic);
    const TopicFate& fate = promises.of_topic(topic);
    ShareHistory::Letters letters{
        .are_complete = spec != nullptr && !fate.may_be_deleted && !fate.has_compacted,
        .are_clocks_exact = conditions_.group_history().are_all_clocks_exact()};
    for (std::int32_t i = 0; spec != nullptr && i < spec->partitions; ++i) {
        const std::string name = TopicPartition{topic, PartitionIndex(i)}.text();
        const PartitionValues values = conditions_.partition(name);
        if (values.leader < 0 || values.log_start > 0 || values.local_start > 0)
            letters.are_complete = false;
        if (values.leader < 0) continue;
        DiskImage& disk = cluster_.world().disk(NodeId(std::int32_t(values.leader)));
        const WithoutWounds sound(disk);
        const std::string folder = folder_of(disk, name);
        for (const Offset base : bases_in(disk, folder, storage::SegmentFile::log)) {
            FileSegment segment{folder, base, ""};
            read_batches(disk, segment);
            for (const FileBatch& batch : segment.batches)
                add_letters(batch, group, letters);
        }
    }
    return letters;
}

void QueueChecks::conclude(const GroupObstacles& obstacles) const {
    const ShareHistory& shares = conditions_.share_history();
    std::map<std::string, std::set<std::string>> letter_topics;  // by group
    for (const LoadSpec& load : cluster_.setup().loads) {
        const auto* const worker = std::get_if<WorkerLoad>(&load.work);
        if (worker != nullptr && !worker->dead_letters.empty())
            letter_topics[worker->group].insert(worker->dead_letters);
        if (!is_running_worker(load)) continue;
        const std::string& obstacle = obstacles.of(worker->group);
        std::optional<Evidence> backlog = backlog_of(load);
        if (backlog) backlog->excuse = obstacle;
        report_(property::queue_drains, backlog);
    }
    shares.conclude();
    for (const auto& [group, topics] : letter_topics) {
        ShareHistory::Letters letters = read_letters(group, *topics.begin());
        if (topics.size() > 1) letters.are_complete = false;  // each worker redirects the letters
        shares.check_letters(group, letters);
    }
}

}  // namespace glasslog::sim

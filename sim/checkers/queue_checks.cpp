#include "sim/checkers/queue_checks.hpp"

#include "core/config/values.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "sim/properties/log_files.hpp"
#include "sim/world/world.hpp"

namespace glasslog::sim {
namespace {

void add_letters(const FileBatch& batch, ShareHistory::Letters& letters) {
    const auto view = protocol::BatchView::read(batch.bytes.view());
    const auto section = protocol::RecordSection::open(*view, 1 << 24);
    if (!section) return;
    for (protocol::RecordIterator records = section->records(); records.next();) {
        std::map<std::string_view, std::string_view> texts;
        protocol::HeaderView header;
        for (protocol::HeaderIterator headers(records.record()); headers.next(header);)
            texts[header.key] = as_text(header.value.value_or(ByteView()));
        const auto offset = config::parse_integer(texts["__dlq.errors.offset"]);
        if (!offset) continue;
        letters[fmt::format("{} {}-{}",
                            texts["__dlq.errors.group"],
                            texts["__dlq.errors.topic"],
                            texts["__dlq.errors.partition"])]
            .emplace(*offset);
    }
}

void read_letters(const DiskImage& disk,
                  const std::string& partition,
                  ShareHistory::Letters& letters) {
    const std::string folder = folder_of(disk, partition);
    for (const Offset base : bases_in(disk, folder, storage::SegmentFile::log)) {
        FileSegment segment{folder, base, ""};
        read_batches(disk, segment);
        for (const FileBatch& batch : segment.batches)
            add_letters(batch, letters);
    }
}

}  // namespace

void conclude_queues(const Scenario& scenario, const ConditionEvaluator& conditions, World& world) {
    conditions.share_history().conclude();
    ShareHistory::Letters letters;
    for (const TopicSpec& topic : scenario.topics) {
        const bool has_letters = std::ranges::any_of(scenario.loads, [&](const LoadSpec& load) {
            const auto* const worker = std::get_if<WorkerLoad>(&load.work);
            return worker != nullptr && worker->dead_letters == topic.name;
        });
        for (std::int32_t index = 0; has_letters && index < topic.partitions; ++index) {
            const std::string name = fmt::format("{}-{}", topic.name, index);
            const auto leader = static_cast<std::int32_t>(conditions.partition(name).leader);
            if (leader < 0) return;  // its letters cannot be read
            read_letters(world.disk(NodeId(leader)), name, letters);
        }
    }
    conditions.share_history().check_letters(std::move(letters));
}

}  // namespace glasslog::sim

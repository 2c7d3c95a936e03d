#include "cli/node/verify/salvage.hpp"

#include "cli/node/verify/read_directory.hpp"
#include "cli/node/verify/replica_reader.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/storage/atomic_file.hpp"
#include "core/storage/checkpoints.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

namespace glasslog::cli {
namespace {

using client::ClientError;
using protocol::WireError;

// An offset and a leader epoch identify a batch. With another epoch, the two logs have diverged.
bool is_of_log(const LogFolder& log, Offset base, LeaderEpoch epoch) {
    return log.seal && log.seal->seal.epochs.epoch_at(base) == epoch;
}

class Salvager {
public:
    Salvager(SessionConfig config, const LossPlan& plan)
        : reader_(std::move(config)), plan_(plan) {}

    Expected<Salvage, ClientError> run() {
        const std::vector<NodeId> others = TRY(find_other_replicas());
        for (const VerifyFinding& lost : plan_.lost) {
            for (const NodeId node : others)
                TRY(ask(node, lost.from, lost.end));
        }
        // A replica that cannot tell does not matter if another one has supplied everything.
        std::erase_if(found_.doubts, [this](const VerifyFinding& doubt) {
            return first_missing(doubt.from) >= doubt.end;
        });
        return std::move(found_);
    }

private:
    Expected<std::vector<NodeId>, ClientError> find_other_replicas() {
        const auto refusal = [this](std::string_view why) {
            return Unexpected{client::refused(WireError::unknown_topic_or_partition,
                                              fmt::format("{} {}", plan_.log.path, why))};
        };
        const std::string directory = storage::parent_of(plan_.log.path);
        const auto folder =
            storage::parse_partition_directory_name(plan_.log.path.substr(directory.size() + 1));
        const auto text = read_meta_text(directory);
        const auto meta = storage::decode_meta_properties(text ? text->view() : ByteView());
        if (!folder || !meta) return refusal("is not in a log directory");
        partition_ = {folder->name.topic, folder->name.index};
        const client::TopicView topic = TRY(reader_.describe(partition_.topic));
        const Uuid sealed = plan_.log.seal ? plan_.log.seal->seal.topic_id : Uuid();
        if (meta->cluster_id != reader_.admin().cluster().view().cluster_id() ||
            (!sealed.is_zero() && sealed != topic.id) ||
            !topic.partitions.contains(partition_.partition))
            return refusal("belongs to another cluster, or to a deleted topic");
        std::vector<NodeId> others = topic.partitions.at(partition_.partition).replicas;
        std::erase(others, meta->node_id);
        return others;
    }

    // Returns the first offset from this one on that no copied batch has.
    Offset first_missing(Offset offset) const {
        auto copy = found_.batches.upper_bound(offset);
        if (copy != found_.batches.begin()) offset = std::max(offset, std::prev(copy)->second.end);
        for (; copy != found_.batches.end() && copy->first == offset; ++copy)
            offset = copy->second.end;
        return offset;
    }

    // A replica does not say where its damaged batch ends, so each following offset is tried.
    Expected<void, ClientError> ask(NodeId node, Offset from, Offset end) {
        const auto doubt = [&](std::string why) {
            found_.doubts.push_back(
                {FindingKind::unchecked, partition_.text(), std::move(why), from, end, node});
            return Expected<void, ClientError>();
        };
        while ((from = first_missing(from)) < end) {
            const auto fetched = reader_.fetch(node, partition_, from);
            if (!fetched) {
                const ClientError& error = fetched.error();
                if (error.cause == client::Cause::closed) return Unexpected{error};
                if (error.code == WireError::offset_not_available)
                    return doubt("its log ends before them, or stops at damage of its own");
                if (error.code != WireError::kafka_storage_error) return doubt(error.text());
                from = from + 1;
                continue;
            }
            const Offset next = take(fetched->records, node, from, end);
            if (next == from) return doubt("it has no batch there that fits into this log");
            from = next;
        }
        return {};
    }

    // Returns the offset up to which the replica has shown what it has.
    Offset take(const Bytes& records, NodeId node, Offset from, Offset end) {
        ByteView rest = records.view();
        while (const auto batch = protocol::BatchView::read(rest)) {
            const Offset base = batch->base_offset();
            if (base >= end) return end;
            const Offset next = base + batch->last_offset_delta() + 1;
            if (!batch->is_crc_right() || next <= from) break;
            // An empty batch may stand for records that were given up, and that a third one has.
            if (batch->record_count() > 0 && first_missing(base) == base) {
                if (base < from || next > end || !is_of_log(plan_.log, base, batch->leader_epoch()))
                    break;
                found_.batches[base] = {next,
                                        fmt::format("node {}", node),
                                        Bytes::copy_of(rest.first(batch->size()))};
            }
            from = next;
            rest = rest.subspan(batch->size());
        }
        return from;
    }

    ReplicaReader reader_;
    const LossPlan& plan_;
    client::TopicPartition partition_;
    Salvage found_;
};

}  // namespace

Expected<CopiedBatches, IoError> salvage_from_folder(const std::string& path,
                                                     const LossPlan& plan) {
    const LogFolder other = TRY(read_log_folder(path, {}));
    if (!other.seal || !plan.log.seal ||
        other.seal->seal.topic_id != plan.log.seal->seal.topic_id ||
        std::filesystem::path(path).filename() != std::filesystem::path(plan.log.path).filename())
        return Unexpected{
            IoError{.subject = path,
                    .detail = "its name and its seal must be those of this partition"}};
    CopiedBatches found;
    for (const PlannedSegment& segment : other.segments) {
        const SegmentSurvey survey = TRY(survey_segment(other, segment));
        for (const SurveyedBatch& batch : survey.batches) {
            const ByteView bytes = survey.bytes->view().subspan(batch.position, batch.size);
            const bool is_lost = std::ranges::any_of(plan.lost, [&](const VerifyFinding& lost) {
                return lost.from <= batch.base && batch.end <= lost.end;
            });
            if (is_lost && protocol::BatchView::read(bytes)->record_count() > 0 &&
                is_of_log(plan.log, batch.base, batch.epoch))
                found[batch.base] = {batch.end, path, Bytes::copy_of(bytes)};
        }
    }
    return found;
}

Expected<Salvage, ClientError> salvage_from_replicas(SessionConfig config, const LossPlan& plan) {
    return Salvager(std::move(config), plan).run();
}

}  // namespace glasslog::cli

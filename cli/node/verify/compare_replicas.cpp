#include "cli/node/verify/compare_replicas.hpp"

#include "cli/node/verify/replica_reader.hpp"
#include "core/protocol/batch/record_batch.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <utility>

namespace glasslog::cli {
namespace {

using client::ClientError;
using protocol::WireError;

struct BatchDigest {
    Offset end;
    LeaderEpoch epoch;
    std::uint32_t crc = 0;
    std::int32_t record_count = 0;
    bool has_delete_horizon = false;
    bool is_intact = true;
};

// What one replica has returned from some offset on.
struct ReplicaWindow {
    std::map<Offset, BatchDigest> batches;
    Offset high_watermark;
};

using ReplicaWindows = std::map<NodeId, ReplicaWindow>;

const BatchDigest* batch_at(const ReplicaWindow& window, Offset base) {
    const auto found = window.batches.find(base);
    return found == window.batches.end() ? nullptr : &found->second;
}

// Each replica is compacted at its own time. It can lack a batch or some of its records, and it has
// its own delete horizon.
bool do_batches_agree(const BatchDigest* a, const BatchDigest* b, bool is_compacted) {
    if (a == nullptr || b == nullptr) return is_compacted || a == b;
    if (a->end != b->end || a->epoch != b->epoch) return false;
    const bool is_rewritten =
        a->record_count != b->record_count || a->has_delete_horizon || b->has_delete_horizon;
    return a->crc == b->crc || (is_compacted && is_rewritten);
}

class ReplicaComparison {
public:
    ReplicaComparison(SessionConfig config, const VerifyProgress& progress)
        : reader_(std::move(config)), progress_(progress) {}

    Expected<VerifyReport, ClientError> run(const std::vector<std::string>& names) {
        std::vector<client::TopicView> topics;
        if (names.empty()) {
            topics = TRY(reader_.session().wait<std::vector<client::TopicView>>(
                [&](auto done) { reader_.admin().list_topics(std::move(done)); }));
        }
        for (const std::string& name : names)
            topics.push_back(TRY(reader_.describe(name)));
        for (const client::TopicView& topic : topics) {
            const auto entries =
                TRY(reader_.session().wait<std::vector<client::ConfigEntry>>([&](auto done) {
                    reader_.admin().describe_configs({topic.name}, std::move(done));
                }));
            is_compacted_ = std::ranges::any_of(entries, [](const client::ConfigEntry& entry) {
                return entry.name == "cleanup.policy" &&
                       entry.value.value_or("").find("compact") != std::string::npos;
            });
            for (const auto& [index, view] : topic.partitions) {
                partition_ = {topic.name, index};
                compare(view.replicas, view.isr);
            }
        }
        return std::move(report_);
    }

private:
    Expected<ReplicaWindow, ClientError> fetch(NodeId node, Offset from) {
        const ReplicaBatches fetched = TRY(reader_.fetch(node, partition_, from));
        ReplicaWindow window{{}, fetched.high_watermark};
        ByteView rest = fetched.records.view();
        while (const auto batch = protocol::BatchView::read(rest)) {
            // A flipped bit in an offset must neither overflow nor keep the comparison in place.
            const Offset base = std::clamp(batch->base_offset(), Offset(0), Offset(INT64_MAX / 2));
            window.batches[base] = {std::max(base + batch->last_offset_delta(), from) + 1,
                                    batch->leader_epoch(),
                                    batch->crc(),
                                    batch->record_count(),
                                    batch->has_delete_horizon(),
                                    batch->is_crc_right()};
            report_.bytes += batch->size();
            ++report_.batch_count;
            rest = rest.subspan(batch->size());
        }
        return window;
    }

    void compare(std::vector<NodeId> replicas, const std::vector<NodeId>& isr) {
        ++report_.log_count;
        Offset from{0};
        std::erase_if(replicas, [&](NodeId node) {
            const auto start = reader_.local_start(node, partition_);
            if (start) from = std::max(from, *start);
            if (!start) give_up(node, no_offset, start.error());
            return !start;
        });
        // The end is that of the first round, so that producers cannot prolong the comparison.
        Offset end{INT64_MAX};
        while (from < end && !replicas.empty()) {
            progress_(partition_.text(), report_);
            const Offset asked = from;
            const ReplicaWindows windows = fetch_all(replicas, from);
            if (from != asked) continue;
            Offset upto = end;
            for (const auto& [node, window] : windows) {
                const bool is_behind = std::ranges::count(isr, node) == 0 &&
                                       std::ranges::find_first_of(replicas, isr) != replicas.end();
                if (!is_behind) end = std::min(end, window.high_watermark);
                upto = std::min(upto, window.high_watermark);
                if (!window.batches.empty())
                    upto = std::min(upto, window.batches.rbegin()->second.end);
            }
            compare_windows(windows, upto);
            from = std::max(from, upto);
            if (from < end) drop_exhausted(replicas, windows, from);
        }
    }

    // A replica that is out of sync must not end the comparison of the others.
    void drop_exhausted(std::vector<NodeId>& replicas, const ReplicaWindows& windows, Offset from) {
        for (const auto& [node, window] : windows) {
            if (window.high_watermark > from) continue;
            report_.findings.push_back({FindingKind::unchecked,
                                        partition_.text(),
                                        "the replica is out of sync, and lacks them",
                                        from,
                                        no_offset,
                                        node});
            std::erase(replicas, node);
        }
    }

    // Removes the replicas that fail, and advances `from` if retention has overtaken it.
    ReplicaWindows fetch_all(std::vector<NodeId>& replicas, Offset& from) {
        ReplicaWindows windows;
        std::erase_if(replicas, [&](NodeId node) {
            auto window = fetch(node, from);
            if (window) windows[node] = std::move(*window);
            if (window) return false;
            if (const auto start = reader_.local_start(node, partition_); start && *start > from) {
                from = *start;
                return false;
            }
            give_up(node, from, window.error());
            return true;
        });
        return windows;
    }

    void give_up(NodeId node, Offset from, const ClientError& error) {
        const bool is_of_disk = error.code == WireError::kafka_storage_error;
        report_.findings.push_back({is_of_disk ? FindingKind::damage : FindingKind::unchecked,
                                    partition_.text(),
                                    "cannot be read: " + error.text(),
                                    from,
                                    no_offset,
                                    node});
    }

    void compare_windows(const ReplicaWindows& windows, Offset upto) {
        std::map<Offset, Offset> all;
        for (const auto& [node, window] : windows) {
            for (const auto& [base, batch] : window.batches) {
                if (batch.end <= upto) all.emplace(base, batch.end);
            }
        }
        for (const auto& [base, end] : all) {
            for (const auto& [node, window] : windows) {
                std::string reason = difference_of(node, windows, base);
                if (!reason.empty()) add_difference(node, base, end, std::move(reason));
            }
        }
    }

    // Only --accept-loss leaves an empty batch in a topic that is not compacted.
    bool is_given_up(const BatchDigest* batch) const {
        return !is_compacted_ && batch != nullptr && batch->record_count == 0;
    }

    // Blames a replica unless more than half of them agree with it. Those that have given the
    // records up have no vote, because the operator would otherwise drop the last copy.
    std::string difference_of(NodeId node, const ReplicaWindows& windows, Offset base) const {
        const BatchDigest* const own = batch_at(windows.at(node), base);
        if (own != nullptr && !own->is_intact) return "wrong checksum";
        std::vector<NodeId> others;
        std::size_t voter_count = 0;
        for (const auto& [other, window] : windows) {
            const BatchDigest* const theirs = batch_at(window, base);
            if (theirs == nullptr ? is_compacted_ : !theirs->is_intact) continue;
            if (is_given_up(theirs)) continue;
            ++voter_count;
            if (!do_batches_agree(own, theirs, is_compacted_)) others.push_back(other);
        }
        if (others.empty() || 2 * others.size() < voter_count) return {};
        const char* const how = own == nullptr     ? "missing, unlike on"
                                : is_given_up(own) ? "given up, unlike on"
                                                   : "different from";
        return fmt::format("{} node {}", how, fmt::join(others, " and "));
    }

    // Adjacent batches with the same fault are one finding.
    void add_difference(NodeId node, Offset base, Offset end, std::string reason) {
        constexpr std::size_t finding_count_max = 10'000;
        report_.do_replicas_differ = true;
        std::vector<VerifyFinding>& all = report_.findings;
        const auto last =
            std::ranges::find(all.rbegin(), all.rend(), node, &VerifyFinding::replica);
        const bool continues = last != all.rend() && last->subject == partition_.text() &&
                               last->end == base && last->reason == reason;
        if (continues) {
            last->end = end;
        } else if (all.size() < finding_count_max) {
            all.push_back(
                {FindingKind::damage, partition_.text(), std::move(reason), base, end, node});
        }
    }

    ReplicaReader reader_;
    const VerifyProgress& progress_;
    client::TopicPartition partition_;
    bool is_compacted_ = false;
    VerifyReport report_;
};

}  // namespace

Expected<VerifyReport, client::ClientError> compare_replicas(SessionConfig config,
                                                             const std::vector<std::string>& topics,
                                                             const VerifyProgress& progress) {
    return ReplicaComparison(std::move(config), progress).run(topics);
}

}  // namespace glasslog::cli

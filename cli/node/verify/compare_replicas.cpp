#include "cli/node/verify/compare_replicas.hpp"

#include "cli/node/verify/compare_keys.hpp"
#include "cli/node/verify/replica_reader.hpp"
#include "core/protocol/batch/record_batch.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <tuple>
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
    bool is_intact = true;
    BatchContent content = {};  // only if the log may be compacted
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

// Each replica is compacted at its own time. It can lack a batch or some of its records, which
// KeyComparison judges, and the timestamps in a header depend on the passes that have rewritten it.
bool do_batches_agree(const BatchDigest* a, const BatchDigest* b, bool is_compacted) {
    if (a == nullptr || b == nullptr) return is_compacted || a == b;
    if (a->end != b->end || a->epoch != b->epoch) return false;
    return a->crc == b->crc || (is_compacted && do_common_records_agree(a->content, b->content));
}

// An empty batch proves nothing, because --accept-loss leaves those, too.
bool shows_compaction(const protocol::BatchView& batch) {
    const bool is_thinned =
        batch.record_count() > 0 && batch.record_count() <= batch.last_offset_delta();
    return is_thinned || batch.has_delete_horizon();
}

bool has_policy(const std::vector<client::ConfigEntry>& entries, std::string_view policy) {
    return std::ranges::any_of(entries, [policy](const client::ConfigEntry& entry) {
        return entry.name == "cleanup.policy" &&
               entry.value.value_or("").find(policy) != std::string::npos;
    });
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
            is_compacting_ = has_policy(entries, "compact");
            is_deleting_ = !is_compacting_ || has_policy(entries, "delete");
            for (const auto& [index, view] : topic.partitions) {
                partition_ = {topic.name, index};
                compare(view.replicas, view.isr);
            }
        }
        return std::move(report_);
    }

private:
    Expected<ReplicaWindow, ClientError> fetch(NodeId node, Offset from) {
        from = std::max(from, starts_.at(node));
        const ReplicaBatches fetched = TRY(reader_.fetch(node, partition_, from));
        ReplicaWindow window{{}, fetched.high_watermark};
        ByteView rest = fetched.records.view();
        Offset expected = from;
        while (const auto batch = protocol::BatchView::read(rest)) {
            // A flipped bit in an offset must neither overflow nor keep the comparison in place.
            const Offset base = std::clamp(batch->base_offset(), Offset(0), Offset(INT64_MAX / 2));
            BatchDigest& digest = window.batches[base];
            digest = {std::max(base + batch->last_offset_delta(), from) + 1,
                      batch->leader_epoch(),
                      batch->crc(),
                      batch->record_count(),
                      batch->is_crc_right()};
            if (keys_ && digest.is_intact) digest.content = content_of(*batch);
            // A gap in only one replica is as likely a hole.
            if (base > std::exchange(expected, digest.end)) replicas_with_gaps_.insert(node);
            has_seen_compaction_ |= shows_compaction(*batch) || replicas_with_gaps_.size() > 1;
            rest = rest.subspan(batch->size());
            // The replicas end their responses at different batches, so some are read again.
            if (digest.end <= counted_ends_[node]) continue;
            counted_ends_[node] = digest.end;
            report_.bytes += batch->size();
            ++report_.batch_count;
        }
        return window;
    }

    // Compaction goes on during a reading, so only what two readings find in the keys is reported.
    void compare(const std::vector<NodeId>& replicas, const std::vector<NodeId>& isr) {
        ++report_.log_count;
        std::vector<VerifyFinding> earlier = std::exchange(report_.findings, {});
        const VerifyReport before = report_;
        const auto read_with = [&](std::optional<KeyComparison> keys) {
            report_ = before;
            counted_ends_.clear();
            keys_ = std::move(keys);
            return read(replicas, isr);
        };
        const auto judge_keys = [&] {
            const auto complete = read_with(KeyComparison(is_compacting_, keys_->open_keys()));
            return keys_->differences(complete);
        };
        has_seen_compaction_ = false;
        replicas_with_gaps_.clear();
        const bool needs_keys = is_compacting_ && replicas.size() > 1;
        if (!needs_keys) read_with(std::nullopt);
        // The topic may have had another cleanup.policy.
        if (needs_keys || (has_seen_compaction_ && !report_.findings.empty()))
            read_with(KeyComparison(is_compacting_));
        const auto suspected =
            keys_ && !keys_->is_settled() ? judge_keys() : std::set<KeyDifference>();
        for (const KeyDifference& one : suspected.empty() ? suspected : judge_keys()) {
            if (suspected.contains(one))
                add_difference(one.node, one.offset, one.offset + 1, one.reason);
        }
        earlier.insert(earlier.end(), report_.findings.begin(), report_.findings.end());
        report_.findings = std::move(earlier);
    }

    // Returns the first offset to compare. Retention runs on each replica at its own time, but
    // without it, a replica that begins later lacks records.
    Offset find_starts(std::vector<NodeId>& replicas) {
        starts_.clear();
        std::optional<Offset> from;
        std::erase_if(replicas, [&](NodeId node) {
            const auto start = reader_.local_start(node, partition_);
            if (!start) give_up(node, no_offset, start.error());
            if (!start) return true;
            starts_[node] = *start;
            if (!from || (is_deleting_ ? *start > *from : *start < *from)) from = *start;
            return false;
        });
        return from.value_or(Offset(0));
    }

    // Returns the replicas that were compared to the end.
    std::vector<NodeId> read(std::vector<NodeId> replicas, const std::vector<NodeId>& isr) {
        Offset from = find_starts(replicas);
        // The end is that of the first round, so that producers cannot prolong the comparison.
        Offset end{INT64_MAX};
        while (from < end && !replicas.empty()) {
            progress_(partition_.text(), report_);
            const Offset asked = from;
            const ReplicaWindows windows = fetch_all(replicas, from);
            if (from != asked && keys_) keys_->skip();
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
        if (!keys_) return replicas;
        for (const NodeId node : replicas)
            read_successors(node, from);
        keys_->finish();
        return replicas;
    }

    // A replica compacts up to its own high watermark, which can be beyond the compared range.
    void read_successors(NodeId node, Offset from) {
        const std::pair counted(report_.batch_count, report_.bytes);
        for (Offset end{INT64_MAX}; from < end;) {
            const auto window = fetch(node, from);
            if (!window || window->batches.empty()) break;
            end = std::min(end, window->high_watermark);
            for (const auto& [base, batch] : window->batches) {
                if (base < end) keys_->see_later(batch.content);
                from = std::max(from, batch.end);
            }
        }
        std::tie(report_.batch_count, report_.bytes) = counted;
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
            std::map<NodeId, const BatchContent*> copies;
            for (const auto& [node, window] : windows) {
                std::string reason = difference_of(node, windows, base);
                if (!reason.empty()) add_difference(node, base, end, std::move(reason));
                const BatchDigest* const own = batch_at(window, base);
                copies[node] = own == nullptr ? nullptr : &own->content;
            }
            if (keys_) keys_->see(base, copies);
        }
    }

    // Only --accept-loss leaves an empty batch in a topic that is not compacted.
    bool is_given_up(const BatchDigest* batch) const {
        return !keys_ && batch != nullptr && batch->record_count == 0;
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
            if (theirs == nullptr ? keys_.has_value() : !theirs->is_intact) continue;
            if (is_given_up(theirs)) continue;
            ++voter_count;
            if (!do_batches_agree(own, theirs, keys_.has_value())) others.push_back(other);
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
    bool is_compacting_ = false;  // by the topic's cleanup.policy
    bool is_deleting_ = true;
    bool has_seen_compaction_ = false;
    std::set<NodeId> replicas_with_gaps_;
    std::map<NodeId, Offset> starts_;
    std::map<NodeId, Offset> counted_ends_;
    std::optional<KeyComparison> keys_;  // while the log is read as a compacted one
    VerifyReport report_;
};

}  // namespace

Expected<VerifyReport, client::ClientError> compare_replicas(SessionConfig config,
                                                             const std::vector<std::string>& topics,
                                                             const VerifyProgress& progress) {
    return ReplicaComparison(std::move(config), progress).run(topics);
}

}  // namespace glasslog::cli

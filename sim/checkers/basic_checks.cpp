#include "sim/checkers/basic_checks.hpp"

#include "core/metadata/image/image.hpp"
#include "sim/properties/clients.hpp"
#include "sim/properties/replication.hpp"
#include "sim/specification/quorum.hpp"

#include <optional>
#include <set>
#include <string>
#include <utility>

namespace glasslog::sim {
namespace {

class BasicLogChecks final : public Checker {
public:
    BasicLogChecks(const Promises& promises, Reporter report)
        : promises_(promises), report_(std::move(report)) {}

    void see(NodeId node, const trace::AnyKind& kind) override {
        std::optional<Evidence> gap = log_ends_.see(node, kind);
        if (const auto* const batch = kind.as<trace::kinds::BatchAppended>()) {
            // Voters that have lost their logs use an epoch twice, so the offset at which a log
            // diverges can lie inside one of its batches.
            if (gap && batch->topic == metadata_topic)
                gap->excuse = excuse_for(promises_.why_not_promised(property::log_matching));
            report_(property::log_contiguous, gap);
        }
        const auto misstep = high_watermarks_.see(node, kind);
        if (kind.is<trace::kinds::HighWatermarkMoved>())
            report_(property::high_watermark_sound, misstep);
    }

private:
    const Promises& promises_;
    Reporter report_;
    LogContiguous log_ends_;
    HighWatermarkSound high_watermarks_;
};

class BasicClientChecks final : public Checker {
public:
    BasicClientChecks(const History& history, Reporter report)
        : history_(history), report_(std::move(report)) {}

    void see_history() override {
        for (const auto& [name, consumer] : history_.consumers()) {
            if (!consumer.misstep) continue;
            const bool is_excused = !consumer.misstep->excuse.empty();
            if (reported_.emplace(name, is_excused).second)
                report_(property::consumed_in_order, consumed_in_order(name, consumer));
        }
    }

    // Without the final logs, every record would count as lost.
    void conclude() override {
        for (const auto& [name, consumer] : history_.consumers())
            report_.compared(property::consumed_in_order, consumer.consumed);
        if (!history_.is_audited()) return;
        for (const auto& [name, producer] : history_.producers()) {
            const ProducerAudit audit = audit_producer(history_, name);
            report_.compared(property::acked_records_kept, audit.compared);
            if (const auto evidence = acked_records_kept(history_, name, audit))
                report_(property::acked_records_kept, evidence);
        }
        for (const auto& [name, consumer] : history_.consumers()) {
            for (const auto& [partition, seen] : consumer.seen)
                report_(property::consumed_in_order, consumed_is_in_log(history_, name, partition));
        }
    }

private:
    const History& history_;
    Reporter report_;
    std::set<std::pair<std::string, bool>> reported_;  // the consumer, and whether it had an excuse
};

}  // namespace

std::unique_ptr<Checker> make_basic_log_checks(const Promises& promises, Reporter report) {
    return std::make_unique<BasicLogChecks>(promises, std::move(report));
}

std::unique_ptr<Checker> make_basic_client_checks(const History& history, Reporter report) {
    return std::make_unique<BasicClientChecks>(history, std::move(report));
}

}  // namespace glasslog::sim

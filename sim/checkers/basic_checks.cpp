#include "sim/checkers/basic_checks.hpp"

#include "sim/properties/clients.hpp"
#include "sim/properties/replication.hpp"

#include <utility>

namespace glasslog::sim {
namespace {

class BasicLogChecks final : public Checker {
public:
    explicit BasicLogChecks(Reporter report) : report_(std::move(report)) {}

    void see(NodeId node, const trace::AnyKind& kind) override {
        const auto gap = log_ends_.see(node, kind);
        if (kind.is<trace::kinds::BatchAppended>()) report_(property::log_contiguous, gap);
        const auto misstep = high_watermarks_.see(node, kind);
        if (kind.is<trace::kinds::HighWatermarkMoved>())
            report_(property::high_watermark_sound, misstep);
    }

private:
    Reporter report_;
    LogContiguous log_ends_;
    HighWatermarkSound high_watermarks_;
};

class BasicClientChecks final : public Checker {
public:
    BasicClientChecks(const History& history, Reporter report)
        : history_(history), report_(std::move(report)) {}

    void see_history() override {
        report_(property::consumed_in_order, consumed_in_order(history_));
    }

    // Without the final logs, every record would count as lost.
    void conclude() override {
        if (!history_.is_audited()) return;
        report_(property::acked_records_kept, acked_records_kept(history_));
        report_(property::consumed_in_order, consumed_is_in_log(history_));
    }

private:
    const History& history_;
    Reporter report_;
};

}  // namespace

std::unique_ptr<Checker> make_basic_log_checks(Reporter report) {
    return std::make_unique<BasicLogChecks>(std::move(report));
}

std::unique_ptr<Checker> make_basic_client_checks(const History& history, Reporter report) {
    return std::make_unique<BasicClientChecks>(history, std::move(report));
}

}  // namespace glasslog::sim

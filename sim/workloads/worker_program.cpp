#include "sim/workloads/worker_program.hpp"

#include "core/trace/kinds/group.hpp"
#include "core/trace/log.hpp"

#include <utility>
#include <vector>

namespace glasslog::sim {
namespace {

constexpr Duration worker_backoff = Duration::milliseconds(200);
constexpr Duration worker_poll_wait = Duration::milliseconds(500);

}  // namespace

WorkerProgram::WorkerProgram(const runtime::Runtime& runtime,
                             const client::ClusterConfig& cluster,
                             const LoadSpec& load)
    : runtime_(runtime),
      load_(std::get<WorkerLoad>(load.work)),
      admin_(runtime, cluster),
      consumer_(runtime, cluster, {load_.group, {load.topic}}),
      deserializer_(runtime, load_.schema) {}

// The start and the dead letters of a share group are settings of the group, not of its members.
void WorkerProgram::start() {
    std::map<std::string, std::optional<std::string>> settings;
    if (load_.from != OffsetReset::latest)
        settings["share.auto.offset.reset"] = trace::spelling(load_.from);
    if (!load_.dead_letters.empty()) {
        settings["errors.deadletterqueue.topic.name"] = load_.dead_letters;
        settings["errors.deadletterqueue.copy.record.enable"] = "true";
    }
    if (settings.empty()) return poll();
    admin_.alter_configs({load_.group, protocol::ConfigResourceType::group},
                         settings,
                         gate_.wrap([this](const auto& set) {
                             if (set) return poll();
                             timer_ = runtime_.executor.at(runtime_.clock.now() + worker_backoff,
                                                           [this] { start(); });
                         }));
}

bool WorkerProgram::leave(UniqueFunction<void()> done) {
    leaving_ = std::move(done);
    return true;
}

void WorkerProgram::poll() {
    if (leaving_) return consumer_.close([this] { runtime_.executor.post(std::move(leaving_)); });
    if (sleeps_until([this] { poll(); })) return;
    consumer_.poll(static_cast<std::size_t>(load_.poll_records_max),
                   worker_poll_wait,
                   [this](const auto& polled) {
                       if (!polled) {
                           trace::log(runtime_.trace,
                                      trace::LogLevel::warning,
                                      "worker",
                                      polled.error().text());
                           timer_ = runtime_.executor.at(runtime_.clock.now() + worker_backoff,
                                                         [this] { poll(); });
                           return;
                       }
                       unfinished_.assign(polled->begin(), polled->end());
                       for (const client::SharedRecord& shared : unfinished_)
                           report(shared, trace::WorkStep::received);
                       renew();
                       deserializer_.needs_fields() ? decode() : work_on_next();
                   });
}

void WorkerProgram::decode() {
    std::vector<client::ConsumedRecord> records;
    for (const client::SharedRecord& shared : unfinished_)
        records.push_back(shared.record);
    deserializer_.decode(std::move(records), [this](std::optional<std::string> problem) {
        problem ? fail(*std::move(problem)) : work_on_next();
    });
}

void WorkerProgram::work_on_next() {
    if (unfinished_.empty()) {
        renew_timer_.cancel();
        return poll();
    }
    timer_ = runtime_.executor.at(runtime_.clock.now() + load_.work, [this] {
        acknowledge(unfinished_.front());
        unfinished_.pop_front();
        work_on_next();
    });
}

void WorkerProgram::renew() {
    if (!load_.renew_every) return;
    renew_timer_ = runtime_.executor.at(runtime_.clock.now() + *load_.renew_every, [this] {
        for (const client::SharedRecord& shared : unfinished_)
            consumer_.acknowledge(shared, client::AcknowledgeType::renew, {});
        renew();
    });
}

void WorkerProgram::acknowledge(const client::SharedRecord& shared) {
    using client::AcknowledgeType;
    const auto is_turn = [count = ++finished_count_](std::int64_t every) {
        return every > 0 && count % every == 0;
    };
    std::pair outcome{AcknowledgeType::accept, trace::WorkStep::accepted};
    if (is_turn(load_.reject_every)) outcome = {AcknowledgeType::reject, trace::WorkStep::rejected};
    if (is_turn(load_.fail_every) || load_.poison == shared.record.offset.value())
        outcome = {AcknowledgeType::release, trace::WorkStep::released};
    if (outcome.first == AcknowledgeType::accept) report(shared, trace::WorkStep::processed);
    consumer_.acknowledge(shared,
                          outcome.first,
                          [this, shared, what = outcome.second](const auto& result) {
                              report(shared, result ? what : trace::WorkStep::unconfirmed);
                          });
}

void WorkerProgram::report(const client::SharedRecord& shared, trace::WorkStep what) const {
    const auto& [topic, index] = shared.record.partition;
    trace::emit(runtime_.trace,
                trace::kinds::WorkReported{load_.group,
                                           topic,
                                           index,
                                           shared.record.offset,
                                           what,
                                           shared.delivery_count});
}

}  // namespace glasslog::sim

#include "core/broker/cluster/controlled_shutdown.hpp"

#include "core/trace/log.hpp"

#include <utility>

namespace glasslog::broker {

ControlledShutdown::ControlledShutdown(const runtime::Runtime& runtime,
                                       ControllerChannel& channel,
                                       protocol::ControlledShutdownRequest request,
                                       const LifeTiming& timing,
                                       runtime::Task done)
    : runtime_(runtime),
      channel_(channel),
      request_(request),
      retry_interval_(timing.leaving_interval),
      done_(std::move(done)) {
    give_up_at(runtime_.clock.now() + timing.leave_timeout);
    send();
}

void ControlledShutdown::send() {
    channel_.ask_remote(request_, gate_.wrap([this](const auto& response) {
        if (!response || response->error_code != protocol::WireError::none) {
            give_up_at(runtime_.clock.now() + leave_without_controller);
            retry_timer_ = runtime_.executor.at(runtime_.clock.now() + retry_interval_,
                                                gate_.wrap([this] { send(); }));
            return;
        }
        if (const std::size_t count = response->remaining_partitions.size(); count > 0) {
            trace::log(runtime_.trace,
                       trace::LogLevel::warning,
                       "broker",
                       fmt::format(
                           "{} partitions will have no leader, because no other replica is in sync",
                           count));
        }
        finish();
    }));
}

void ControlledShutdown::give_up_at(Instant deadline) {
    if (deadline >= deadline_) return;
    deadline_ = deadline;
    deadline_timer_ = runtime_.executor.at(deadline, gate_.wrap([this] { finish(); }));
}

void ControlledShutdown::finish() {
    gate_.close();
    done_();
}

}  // namespace glasslog::broker

#include "core/replication/maintenance/scrubber.hpp"

#include <algorithm>

namespace glasslog::replication {

namespace {

// A start has enough to read.
constexpr Duration first_pass_delay = Duration::seconds(60);

// Even the smallest step costs a block of the disk.
constexpr std::int64_t step_bytes_min = 4096;

}  // namespace

std::int64_t Scrubber::bytes_per_second() const {
    return std::max<std::int64_t>(
        replicas_.options().scrub_bytes_per_second / runtime_.reactor_count,
        1);
}

void Scrubber::start() {
    const ReplicaOptions& options = replicas_.options();
    if (options.scrub_bytes_per_second == 0) return;
    run_at(runtime_.clock.now() + std::min(options.scrub_interval, first_pass_delay),
           &Scrubber::begin_pass);
}

void Scrubber::run_at(Instant when, void (Scrubber::*then)()) {
    timer_ = runtime_.executor.at(when, gate_.wrap([this, then] { (this->*then)(); }));
}

void Scrubber::begin_pass() {
    pass_began_ = runtime_.clock.now();
    replicas_.for_each([this](const Replica& replica) { left_.push_back(replica.id()); });
    step();
}

// A log that cannot be read is left out of this pass.
void Scrubber::step() {
    while (!left_.empty() && replicas_.find(left_.front()) == nullptr) {
        left_.pop_front();
        next_ = Offset(0);
    }
    if (left_.empty()) {
        const Instant due = pass_began_ + replicas_.options().scrub_interval;
        return run_at(std::max(due, runtime_.clock.now()), &Scrubber::begin_pass);
    }
    auto scrubbed = [this](const Expected<storage::Scrubbed, IoError>& result) {
        next_ = result ? result->next : no_offset;
        if (next_ == no_offset) left_.pop_front();
        next_ = std::max(next_, Offset(0));
        const auto bytes = static_cast<std::int64_t>(result ? result->bytes : 0);
        const std::int64_t pause_us =
            std::max(bytes, step_bytes_min) * 1'000'000 / bytes_per_second();
        run_at(runtime_.clock.now() + Duration::microseconds(pause_us), &Scrubber::step);
    };
    const std::int64_t max_bytes =
        std::clamp<std::int64_t>(bytes_per_second() / 8, step_bytes_min, storage::chunk_bytes_max);
    replicas_.find(left_.front())
        ->scrub(next_, static_cast<std::size_t>(max_bytes), gate_.wrap(std::move(scrubbed)));
}

}  // namespace glasslog::replication

#include "sim/workloads/load_program.hpp"

namespace glasslog::sim {

void LoadProgram::begin_pauses(const runtime::Runtime& runtime, const Tuning& tuning) {
    if (tuning.pause == Duration()) return;
    const Duration active = tuning.active == Duration() ? tuning.pause : tuning.active;
    pauses_.emplace(Pauses{runtime, runtime.clock.now(), active, active + tuning.pause});
}

void LoadProgram::end_pauses() {
    if (!pauses_) return;
    if (resume_) wake_at(pauses_->runtime.clock.now());
    pauses_.reset();
}

bool LoadProgram::sleeps_until(UniqueFunction<void()> resume) {
    if (!pauses_) return false;
    const Instant now = pauses_->runtime.clock.now();
    const Duration phase =
        Duration::nanoseconds((now - pauses_->since).nanoseconds() % pauses_->cycle.nanoseconds());
    if (phase < pauses_->active) return false;
    resume_ = std::move(resume);
    wake_at(now + (pauses_->cycle - phase));
    return true;
}

void LoadProgram::wake_at(Instant when) {
    pause_timer_ = pauses_->runtime.executor.at(when, [this] { std::exchange(resume_, {})(); });
}

}  // namespace glasslog::sim

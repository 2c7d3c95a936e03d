#include "core/rpc/time_shares.hpp"

#include <algorithm>

namespace glasslog::rpc {
namespace {

constexpr Duration turn_quantum = Duration::nanoseconds(50'000);
constexpr Duration contention_time = Duration::seconds(10);

// What a request may take without excess. Even gzip needs less for ordinary records.
constexpr Duration usual_request_time = Duration::nanoseconds(500'000);
constexpr Duration usual_byte_time = Duration::nanoseconds(200);

// A request also seems long if the whole process was paused, which must not hold its tenant up.
constexpr Duration turn_debt_max = Duration::milliseconds(10);
constexpr Duration excess_burst = Duration::seconds(1);

}  // namespace

bool TimeShares::owes(const Debtor& debtor) const {
    const Instant now = runtime_.clock.now();
    return debtor.paid_at > now + turn_quantum || debtor.excess_paid_at > now + excess_burst;
}

bool TimeShares::is_open(std::string_view tenant) const {
    const auto found = debtors_.find(tenant);
    if (found == debtors_.end()) return true;
    const Debtor& debtor = found->second;
    return !owes(debtor) && (debtor.waiting.empty() || &debtor == served_);
}

void TimeShares::wait(const std::string& tenant, runtime::Task task) {
    debtors_[tenant].waiting.push_back(std::move(task));
    plan_turn(runtime_.clock.now());
}

void TimeShares::charge(std::string_view tenant, Instant began, std::size_t bytes) {
    const Instant now = runtime_.clock.now();
    const Duration cost = now - began;
    if (cost <= Duration() || tenant.empty()) return;
    if (tenant != last_tenant_) {
        if (!last_tenant_.empty()) contended_until_ = now + contention_time;
        last_tenant_ = tenant;
    }
    if (now >= contended_until_) return;
    Debtor& debtor = debtors_[last_tenant_];
    // The time in which it was served has paid nothing off.
    debtor.paid_at = std::min(std::max(debtor.paid_at + cost, now) + cost, now + turn_debt_max);
    const Duration excess =
        cost - usual_request_time - usual_byte_time * static_cast<std::int64_t>(bytes);
    if (excess > Duration())
        debtor.excess_paid_at =
            std::max(debtor.excess_paid_at, now) + std::min(excess * 5, excess_burst);
    plan_turn(now + contention_time);
}

void TimeShares::run(const std::string& tenant, std::size_t bytes, runtime::Task task) {
    auto charged = [this, tenant, bytes, task = std::move(task)]() mutable {
        const Instant began = runtime_.clock.now();
        task();
        charge(tenant, began, bytes);
    };
    if (is_open(tenant)) return charged();
    wait(tenant, std::move(charged));
}

// Unlike a posted task, a timer lets the event loop look at the sockets first.
void TimeShares::plan_turn(Instant when) {
    if (when >= turn_at_) return;
    turn_at_ = when;
    timer_ = runtime_.executor.at(when, [this] { run_turn(); });
}

void TimeShares::run_turn() {
    turn_at_ = Instant::never();
    for (auto& [tenant, debtor] : debtors_) {
        served_ = &debtor;
        debtor.paid_at = debtor.paid_at - turn_quantum;
        for (std::size_t left = debtor.waiting.size(); left > 0 && !owes(debtor); --left) {
            runtime::Task task = std::move(debtor.waiting.front());
            debtor.waiting.pop_front();
            task();
        }
        if (!debtor.waiting.empty())
            plan_turn(std::max(runtime_.clock.now(), debtor.excess_paid_at - excess_burst));
    }
    served_ = nullptr;
    std::erase_if(debtors_, [now = runtime_.clock.now()](const auto& one) {
        return one.second.waiting.empty() &&
               std::max(one.second.paid_at, one.second.excess_paid_at) <= now;
    });
}

}  // namespace glasslog::rpc

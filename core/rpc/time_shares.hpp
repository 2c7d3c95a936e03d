#pragma once
// TimeShares divides the time of a reactor among tenants. Without it, a tenant with a hundred
// connections full of requests would be served a hundred times before another one is served once.
//
// A tenant owes the time that its work has taken, and pays that off while it is not served. With
// more than a quantum of debt, its work queues up. Each turn of the event loop, in which all others
// are served, forgives one quantum, so spare time does not go unused (deficit round robin).
//
// Nothing can interrupt a request, and a kilobyte can take milliseconds to decompress. Such excess
// over what the size explains is never forgiven, and may fill a fifth of the time.
//
// Simulated work takes no time, so it never waits here.

#include "core/runtime/runtime.hpp"

#include <deque>
#include <map>
#include <string>

namespace glasslog::rpc {

class TimeShares {
public:
    explicit TimeShares(const runtime::Runtime& runtime) : runtime_(runtime) {}

    // True if the tenant's work may run now. Otherwise it has to wait().
    bool is_open(std::string_view tenant) const;

    // The tasks of one tenant run in order. Each must hold a connection or the memory of a request,
    // which limits their number.
    void wait(const std::string& tenant, runtime::Task task);

    // Charges the time since `began`, in which a request of `bytes` was handled. Peers that have
    // not logged in have no tenant, and must not delay each other.
    void charge(std::string_view tenant, Instant began, std::size_t bytes);

    // Runs `task` in the tenant's turn, which may be now, and charges its time.
    void run(const std::string& tenant, std::size_t bytes, runtime::Task task);

private:
    struct Debtor {
        Instant paid_at;
        Instant excess_paid_at;
        std::deque<runtime::Task> waiting;
    };

    bool owes(const Debtor& debtor) const;
    void plan_turn(Instant when);
    void run_turn();

    runtime::Runtime runtime_;
    std::map<std::string, Debtor, std::less<>> debtors_;
    const Debtor* served_ = nullptr;  // during its turn
    std::string last_tenant_;
    Instant contended_until_;  // a tenant that is alone is not charged
    Instant turn_at_ = Instant::never();
    runtime::Timer timer_;
};

}  // namespace glasslog::rpc

#pragma once

// ClientQuotas: the quotas of clients, on one reactor. A quota is for the whole broker, and the
// connections of a client can be on any reactor. So each reactor has its own ledger, decides
// without waiting for the others, and sends them its charges a moment later. Without a quota no
// call reads the clock, allocates or sends anything.

#include "core/broker/quotas/ledger.hpp"
#include "core/runtime/counters.hpp"
#include "core/runtime/executor.hpp"
#include "core/runtime/gate.hpp"

#include <cstdint>
#include <map>
#include <string_view>

namespace glasslog::broker {

class Reactor;

class ClientQuotas {
public:
    // The reactor must already have its configuration.
    explicit ClientQuotas(Reactor& reactor);

    // Called for each image. The cost is proportional to the changes.
    void apply(const metadata::Security& security);

    // Counts usage, and returns the delay that follows from it.
    Duration charge(QuotaKind kind, const QuotaClient& client, std::int64_t amount);
    Duration charge(const QuotaAccount& account, std::int64_t amount);

    // How long the client must wait until it is within its quota; zero without one.
    Duration delay(QuotaKind kind, const QuotaClient& client) const;

    // Returns what an idle client may use at once. The maximum is INT32_MAX, which a client without
    // a quota gets.
    std::int32_t burst_amount(QuotaKind kind, const QuotaClient& client) const;

    // True if any client has such a quota.
    bool has(QuotaKind kind) const { return rules_.has(kind); }

    // How many charges have exceeded a quota.
    const std::map<QuotaKind, runtime::Tally>& violations() const { return violations_; }

private:
    using Charges = std::map<QuotaAccount, Duration>;

    void share_soon();
    void share();
    void receive(const Charges& charges);

    Reactor& reactor_;
    decltype(metadata::Security::quotas) applied_;
    QuotaRules rules_;
    QuotaLedger ledger_;
    std::map<QuotaKind, runtime::Tally> violations_;

    Charges unshared_;
    std::size_t unconfirmed_count_ = 0;  // reactors that have not received the last charges yet
    runtime::Timer share_timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::broker

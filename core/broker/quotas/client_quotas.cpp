#include "core/broker/quotas/client_quotas.hpp"

#include "core/broker/reactor.hpp"
#include "core/config/settings/connections.hpp"

#include <algorithm>

namespace glasslog::broker {
namespace {

constexpr Duration quota_share_interval = Duration::milliseconds(20);

// Kafka divides the usage by at least the time of all windows but the current one.
Duration quota_burst(const Config& config) {
    const std::int64_t windows =
        std::max<std::int64_t>(config.get(settings::quota_window_num) - 1, 1);
    return Duration::seconds(windows * config.quota_window_seconds);
}

}  // namespace

ClientQuotas::ClientQuotas(Reactor& reactor)
    : reactor_(reactor), ledger_(quota_burst(reactor.config())) {}

void ClientQuotas::apply(const metadata::Security& security) {
    using Record = std::shared_ptr<const protocol::ClientQuotaRecord>;
    const auto set = [this](const metadata::QuotaName& name, const Record*, const Record* after) {
        rules_.set(name, after == nullptr ? nullptr : after->get());
    };
    decltype(applied_)::for_each_change(applied_, security.quotas, set);
    applied_ = security.quotas;
}

Duration ClientQuotas::charge(QuotaKind kind, const QuotaClient& client, std::int64_t amount) {
    const auto account = rules_.find(kind, client);
    return account ? charge(*account, amount) : Duration();
}

Duration ClientQuotas::charge(const QuotaAccount& account, std::int64_t amount) {
    const Instant now = reactor_.runtime().clock.now();
    const Duration cost = account.cost_of(amount);
    const QuotaAccount charged = ledger_.charge(account, cost, now);
    const Duration wait = ledger_.delay(charged, now);
    if (wait > Duration()) violations_[account.kind].add(now);
    // The limits are reached only while another reactor does not run.
    if (reactor_.runtime().reactor_count > 1 && unshared_.size() < QuotaLedger::account_count_max) {
        Duration& sum = unshared_[charged];
        sum = std::min(sum + cost, Duration::max() / 2);
        share_soon();
    }
    return wait;
}

Duration ClientQuotas::delay(QuotaKind kind, const QuotaClient& client) const {
    const auto account = rules_.find(kind, client);
    return account ? ledger_.delay(*account, reactor_.runtime().clock.now()) : Duration();
}

std::int32_t ClientQuotas::burst_amount(QuotaKind kind, const QuotaClient& client) const {
    const auto account = rules_.find(kind, client);
    if (!account) return INT32_MAX;
    const std::int64_t per_second = std::clamp<std::int64_t>(account->rate / 1'000, 1, INT32_MAX);
    const std::int64_t seconds = ledger_.burst().milliseconds() / 1'000;
    return static_cast<std::int32_t>(std::min<std::int64_t>(per_second * seconds, INT32_MAX));
}

void ClientQuotas::share_soon() {
    if (share_timer_.is_armed()) return;
    const Instant when = reactor_.runtime().clock.now() + quota_share_interval;
    share_timer_ = reactor_.runtime().executor.at(when, gate_.wrap([this] { share(); }));
}

// At most one message is on its way to each reactor.
void ClientQuotas::share() {
    share_timer_.cancel();
    if (unconfirmed_count_ > 0) return share_soon();
    const ReactorId home = reactor_.runtime().reactor;
    for (std::int32_t i = 0; i < reactor_.runtime().reactor_count; ++i) {
        if (ReactorId(i) == home) continue;
        ++unconfirmed_count_;
        reactor_.tell(ReactorId(i), [home, charges = unshared_](Reactor& there) {
            there.quotas().receive(charges);
            there.tell(home, [](Reactor& here) { --here.quotas().unconfirmed_count_; });
        });
    }
    unshared_.clear();
}

void ClientQuotas::receive(const Charges& charges) {
    const Instant now = reactor_.runtime().clock.now();
    for (const auto& [account, cost] : charges)
        ledger_.charge(account, cost, now);
}

}  // namespace glasslog::broker

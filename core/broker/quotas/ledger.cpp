#include "core/broker/quotas/ledger.hpp"

#include "core/base/random.hpp"

#include <algorithm>

namespace glasslog::broker {
namespace {

// These limits keep all products and sums within 64 bits.
constexpr Duration quota_debt_max = Duration::seconds(86'400);
constexpr std::int64_t quota_rate_max = std::int64_t{1} << 52;

// 1,000 times an IEEE 754 number, rounded, and limited to the range from 1 to quota_rate_max.
std::int64_t thousandths_of(protocol::Float64 number) {
    constexpr std::uint64_t leading_one = std::uint64_t{1} << 52;
    const std::uint64_t bits = number.value();
    const bool is_negative = (bits >> 63) != 0;
    // The number is significand / 2^shift.
    const std::uint64_t significand = leading_one | (bits & (leading_one - 1));
    const int shift = 1075 - static_cast<int>((bits >> 52) & 0x7ff);
    if (is_negative || shift > 63) return 1;
    if (shift < 1) return quota_rate_max;
    const std::uint64_t halves = (significand * 1'000) >> (shift - 1);
    return std::clamp<std::int64_t>(static_cast<std::int64_t>((halves + 1) / 2), 1, quota_rate_max);
}

std::int64_t quota_rate(QuotaKind kind, protocol::Float64 value) {
    // One percent of a thread is 10,000 microseconds in each second.
    const std::int64_t unit = kind == QuotaKind::request_microseconds ? 10'000 : 1;
    return std::min(thousandths_of(value), quota_rate_max / unit) * unit;
}

}  // namespace

Duration QuotaAccount::cost_of(std::int64_t amount) const {
    const std::int64_t scaled = std::clamp<std::int64_t>(amount, 0, INT32_MAX) * 1'000'000'000;
    const std::int64_t microseconds = scaled / rate;
    if (microseconds / 1'000 >= quota_debt_max.milliseconds()) return quota_debt_max;
    return Duration::nanoseconds(microseconds * 1'000 + scaled % rate * 1'000 / rate);
}

void QuotaRules::set(const metadata::QuotaName& name, const protocol::ClientQuotaRecord* record) {
    const auto known = std::ranges::find(quota_kind_names, std::string_view(name.quota));
    if (known == quota_kind_names.end()) return;
    const auto kind = static_cast<QuotaKind>(known - quota_kind_names.begin());
    const auto [user_match, user] = part_of(name, "user");
    const auto [client_match, client] =
        part_of(name, kind == QuotaKind::connections ? "ip" : "client-id");
    if (user_match == Match::absent && client_match == Match::absent) return;

    Levels& levels = kinds_[kind];
    Rates& rates = levels[{user_match, client_match}];
    rates[user].erase(client);
    if (record != nullptr) rates[user].emplace(client, quota_rate(kind, record->value));
    if (rates[user].empty()) rates.erase(user);
    if (rates.empty()) levels.erase({user_match, client_match});
    if (levels.empty()) kinds_.erase(kind);
}

std::optional<QuotaAccount> QuotaRules::find(QuotaKind kind, const QuotaClient& client) const {
    if (!has(kind)) return std::nullopt;
    for (const auto& [level, rates] : kinds_.at(kind)) {
        const auto [user_match, client_match] = level;
        const auto user = rates.find(user_match == Match::by_name ? client.user : "");
        if (user == rates.end()) continue;
        const auto found = user->second.find(client_match == Match::by_name ? client.id : "");
        if (found == user->second.end()) continue;
        StableHash owner;
        if (user_match != Match::absent) owner.add(std::uint64_t{1}).add(client.user);
        if (client_match != Match::absent) owner.add(std::uint64_t{2}).add(client.id);
        return QuotaAccount{kind, found->second, owner.value()};
    }
    return std::nullopt;
}

std::pair<QuotaRules::Match, std::string> QuotaRules::part_of(const metadata::QuotaName& name,
                                                              const char* type) {
    const auto found = name.entity.find(type);
    if (found == name.entity.end()) return {Match::absent, ""};
    return {found->second ? Match::by_name : Match::by_default, found->second.value_or("")};
}

QuotaAccount QuotaLedger::charge(const QuotaAccount& account, Duration cost, Instant now) {
    if (now >= sweep_at_) {
        std::erase_if(paid_at_, [now](const auto& entry) { return entry.second <= now; });
        sweep_at_ = now + Duration::seconds(1);
    }
    const QuotaAccount charged = payer(account);
    Instant& paid_at = paid_at_[charged];
    paid_at = std::min(std::max(paid_at, now) + cost, now + burst_ + quota_debt_max);
    return charged;
}

Duration QuotaLedger::delay(const QuotaAccount& account, Instant now) const {
    const auto found = paid_at_.find(payer(account));
    if (found == paid_at_.end() || found->second <= now + burst_) return {};
    return Duration::milliseconds((found->second - (now + burst_)).milliseconds());
}

QuotaAccount QuotaLedger::payer(QuotaAccount account) const {
    if (size() >= account_count_max && !paid_at_.contains(account)) account.owner = 0;
    return account;
}

}  // namespace glasslog::broker

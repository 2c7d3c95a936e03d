#pragma once

// QuotaRules finds the quota that applies to a client; QuotaLedger computes how long a client must
// wait. Both are values without I/O. Sources: KIP-13, KIP-55, KIP-124, KIP-599, KIP-612.

#include "core/base/time.hpp"
#include "core/metadata/image/security.hpp"

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace glasslog::broker {

// What a quota limits, which is also the unit of its amounts.
enum class QuotaKind : std::uint8_t {
    produced_bytes,
    fetched_bytes,
    request_microseconds,
    changed_partitions,
    connections,
};

// Kafka's names, by QuotaKind.
inline constexpr std::array<std::string_view, 5> quota_kind_names{"producer_byte_rate",
                                                                  "consumer_byte_rate",
                                                                  "request_percentage",
                                                                  "controller_mutation_rate",
                                                                  "connection_creation_rate"};

// The clients that share one quota. A changed quota is another account, which begins without debt.
struct QuotaAccount {
    QuotaKind kind = QuotaKind::produced_bytes;
    std::int64_t rate = 1;    // units in 1,000 seconds; positive
    std::uint64_t owner = 0;  // hash of the user, the client id or both, or of the address

    // The time in which the quota permits `amount` units; at most a day.
    Duration cost_of(std::int64_t amount) const;

    friend auto operator<=>(const QuotaAccount&, const QuotaAccount&) = default;
};

struct QuotaClient {
    std::string_view id;  // the client id; for QuotaKind::connections the IP address
    std::string_view user = "ANONYMOUS";
};

class QuotaRules {
public:
    // record: null if the quota was removed.
    void set(const metadata::QuotaName& name, const protocol::ClientQuotaRecord* record);

    // Returns nothing if no quota limits the client.
    std::optional<QuotaAccount> find(QuotaKind kind, const QuotaClient& client) const;

    bool has(QuotaKind kind) const { return kinds_.contains(kind); }

private:
    // How a quota names a user or a client, in the order of precedence. The user counts first.
    enum class Match : std::uint8_t { by_name, by_default, absent };

    // Rates by user and client. Without Match::by_name, the name is empty.
    using Rates =
        std::map<std::string, std::map<std::string, std::int64_t, std::less<>>, std::less<>>;
    using Levels = std::map<std::pair<Match, Match>, Rates>;

    static std::pair<Match, std::string> part_of(const metadata::QuotaName& name, const char* type);

    std::map<QuotaKind, Levels> kinds_;  // no inner map is empty
};

// A token bucket for each account, stored as the time at which its quota has paid for all usage.
class QuotaLedger {
public:
    // Further clients with the same rate share one account.
    static constexpr std::size_t account_count_max = 10'000;

    // burst: an idle client may use the quota of this time at once.
    explicit QuotaLedger(Duration burst) : burst_(burst) {}

    // Returns the account that was charged: this one, or the shared one if the ledger is full.
    QuotaAccount charge(const QuotaAccount& account, Duration cost, Instant now);

    // Whole milliseconds; zero if the account is within its quota.
    Duration delay(const QuotaAccount& account, Instant now) const;

    Duration burst() const { return burst_; }

    std::size_t size() const { return paid_at_.size(); }

private:
    QuotaAccount payer(QuotaAccount account) const;

    Duration burst_;
    std::map<QuotaAccount, Instant> paid_at_;
    Instant sweep_at_;
};

}  // namespace glasslog::broker

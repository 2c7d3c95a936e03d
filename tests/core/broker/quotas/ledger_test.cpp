#include "core/broker/quotas/ledger.hpp"

#include <gtest/gtest.h>

#include <bit>

namespace glasslog::broker {
namespace {

class QuotaRulesTest : public testing::Test {
protected:
    using Entity = decltype(metadata::QuotaName::entity);

    void set(const Entity& entity, double value, const char* quota = "producer_byte_rate") {
        const protocol::ClientQuotaRecord record{
            .value = protocol::Float64(std::bit_cast<std::uint64_t>(value))};
        rules_.set({entity, quota}, &record);
    }

    std::optional<QuotaAccount> of(std::string_view client) const {
        return rules_.find(QuotaKind::produced_bytes, {client});
    }

    QuotaRules rules_;
};

TEST_F(QuotaRulesTest, FollowsThePrecedenceOfKafka) {
    const Entity::value_type user{"user", "ANONYMOUS"};
    const Entity::value_type any_user{"user", std::nullopt};
    const Entity::value_type client{"client-id", "shop"};
    const Entity::value_type any_client{"client-id", std::nullopt};
    const std::vector<Entity> entities{{user, client},
                                       {user, any_client},
                                       {user},
                                       {any_user, client},
                                       {any_user, any_client},
                                       {any_user},
                                       {client},
                                       {any_client}};
    for (std::size_t i = 0; i < entities.size(); ++i)
        set(entities[i], static_cast<double>(i + 1));

    for (std::size_t i = 0; i < entities.size(); ++i) {
        EXPECT_EQ(of("shop").value().rate, static_cast<std::int64_t>(i + 1) * 1'000);
        const bool is_shared = of("shop") == of("other");
        EXPECT_EQ(is_shared, !entities[i].contains("client-id")) << i;
        rules_.set({entities[i], "producer_byte_rate"}, nullptr);
    }

    EXPECT_FALSE(rules_.has(QuotaKind::produced_bytes));
}

TEST_F(QuotaRulesTest, EachUserHasItsOwnAccountUnlessTheQuotaIsOnlyForAClientId) {
    const auto of_user = [this](std::string_view user) {
        return rules_.find(QuotaKind::produced_bytes, {"shop", user}).value();
    };
    set({{"client-id", "shop"}}, 1);
    EXPECT_EQ(of_user("alice"), of_user("bob"));

    set({{"user", std::nullopt}}, 2);
    set({{"user", "carol"}}, 3);

    EXPECT_NE(of_user("alice"), of_user("bob"));
    EXPECT_EQ(of_user("alice").rate, 2'000);
    EXPECT_EQ(of_user("carol").rate, 3'000);
}

TEST_F(QuotaRulesTest, IgnoresTheQuotasOfOthers) {
    set({{"user", "alice"}}, 1);
    set({{"client-id", "other"}}, 1);
    set({{"client-id", "shop"}}, 1, "consumer_byte_rate");

    EXPECT_FALSE(of("shop").has_value());
}

TEST_F(QuotaRulesTest, ComputesCostsForAnyRate) {
    const auto cost = [this](double rate, std::int64_t amount) {
        set({{"client-id", "shop"}}, rate);
        return of("shop").value().cost_of(amount);
    };

    EXPECT_EQ(cost(0.3, 3), Duration::seconds(10));
    EXPECT_EQ(cost(1e9, 70), Duration::nanoseconds(70));
    EXPECT_LT(cost(1e300, INT64_MAX), Duration::milliseconds(1));
    for (const double tiny : {1e-300, 0.0, -1.0})
        EXPECT_EQ(cost(tiny, INT64_MAX), Duration::seconds(86'400));
}

TEST(QuotaLedgerTest, SavesAtMostOneBurst) {
    QuotaLedger ledger(Duration::seconds(10));
    const Instant late = Instant() + Duration::seconds(500);
    ledger.charge({}, Duration::seconds(1), Instant());

    ledger.charge({}, Duration::seconds(13), late);

    EXPECT_EQ(ledger.delay({}, late), Duration::seconds(3));
    EXPECT_EQ(ledger.delay({}, late + Duration::seconds(3)), Duration());
}

TEST(QuotaLedgerTest, LimitsItsAccountsAndStillThrottles) {
    QuotaLedger ledger(Duration::seconds(10));

    for (std::uint64_t owner = 1; owner <= QuotaLedger::account_count_max + 15; ++owner)
        ledger.charge({.owner = owner}, Duration::seconds(1), Instant());

    EXPECT_EQ(ledger.size(), QuotaLedger::account_count_max + 1);
    EXPECT_EQ(ledger.delay({.owner = 1}, Instant()), Duration());
    EXPECT_EQ(ledger.delay({.owner = 99'999}, Instant()), Duration::seconds(5));
    ledger.charge({}, Duration::seconds(1), Instant() + Duration::seconds(20));
    EXPECT_EQ(ledger.size(), 1U);
}

}  // namespace
}  // namespace glasslog::broker

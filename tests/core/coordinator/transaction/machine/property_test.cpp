// Random requests of current and former producers, repeated old requests, timeouts, refused appends
// and fail-overs. TransactionLab checks each step.

#include "tests/core/coordinator/transaction/machine/transaction_lab.hpp"

#include <gtest/gtest.h>

#include <random>

namespace glasslog::coordinator::transaction {
namespace {

class RandomRun {
public:
    RandomRun(const Rules& rules, std::uint32_t seed)
        : random_(seed),
          lab_({.id_expiration = Duration::seconds(20), .rules = rules},
               static_cast<std::int16_t>(seed % 3)) {
        lab_.preload("a",
                     {.producer = {ProducerId(1), epoch_max - 4},
                      .updated = WallTime::from_milliseconds(1'000'000)});
    }

    // The violated invariant, or empty.
    std::string_view run() {
        for (int i = 0; i < 300 && lab_.violation().empty(); ++i)
            step();
        lab_.refuses_appends = false;
        for (int i = 0; i < 3 && lab_.violation().empty(); ++i) {
            lab_.pass(Duration::seconds(20));
            lab_.settle();
        }
        if (!lab_.violation().empty()) return lab_.violation();
        return lab_.state().entries.empty() && lab_.state().memory.total() == 0 ? ""
                                                                                : "AllIdsExpire";
    }

private:
    std::size_t below(std::size_t count) { return random_() % count; }

    void step() {
        lab_.refuses_appends = below(20) == 0;
        const std::size_t choice = below(20);
        if (choice < 8) return ask(new_request());
        if (choice < 10 && !sent_.empty()) return ask(sent_[below(sent_.size())]);
        if (choice < 13) return lab_.commit();
        if (choice < 16) return lab_.mark(below(6));
        if (choice < 19) return lab_.pass(Duration::seconds(static_cast<std::int64_t>(below(3))));
        lab_.fail_over(below(3));
    }

    Request new_request() {
        const std::string id = below(2) == 0 ? "a" : "b";
        const std::vector<Producer>& known = producers_[id];
        const std::size_t choice = below(10);
        if (known.empty() || choice == 0) return {id, InitProducer{5'000}};
        const Producer producer = below(4) == 0 ? known[below(known.size())] : known.back();
        if (choice == 1) return {id, InitProducer{5'000, producer}};
        if (choice < 5) return {id, EndTransaction{producer, below(2) == 0, below(2) == 0}};
        return {id,
                AddPartitions{producer,
                              orders({static_cast<std::int32_t>(below(3)), 2}),
                              static_cast<Addition>(below(4))}};
    }

    void ask(Request request) {
        const Response response = lab_.ask(request);
        if (const auto* producer = std::get_if<Producer>(&response))
            producers_[request.id].push_back(*producer);
        sent_.push_back(std::move(request));
    }

    std::mt19937 random_;
    TransactionLab lab_;
    std::map<std::string, std::vector<Producer>> producers_;
    std::vector<Request> sent_;
};

std::string_view first_violation(const Rules& rules) {
    for (std::uint32_t seed = 0; seed < 300; ++seed) {
        if (const auto violation = RandomRun(rules, seed).run(); !violation.empty())
            return violation;
    }
    return "";
}

TEST(TransactionPropertyTest, NoRunViolatesAnInvariant) {
    for (std::uint32_t seed = 0; seed < 1000; ++seed)
        ASSERT_EQ(RandomRun({}, seed).run(), "") << "seed " << seed;
}

TEST(TransactionPropertyTest, DetectsEachPlantedMistake) {
    EXPECT_EQ(first_violation({.epoch_at_init = EpochRule::kept}), "ZombieFenced");
    EXPECT_EQ(first_violation({.epoch_at_timeout = EpochRule::kept}), "ZombieFenced");
    EXPECT_EQ(first_violation({.epoch_at_end = EpochRule::kept}), "OneEpochPerTransaction");
    EXPECT_EQ(first_violation({.marker_start = MarkerStart::after_append}), "DecisionDurable");
    EXPECT_EQ(first_violation({.completion = Completion::first_marker}), "CompleteAfterAllMarkers");
    EXPECT_EQ(first_violation({.resumption = Resumption::assume_written}), "AllOrNothing");
}

}  // namespace
}  // namespace glasslog::coordinator::transaction

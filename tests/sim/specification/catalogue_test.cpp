#include "sim/specification/catalogue.hpp"

#include "core/trace/kinds.hpp"
#include "sim/checkers/parse.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

namespace glasslog::sim {
namespace {

std::vector<const Property*> all_properties() {
    std::vector<const Property*> all;
    for (const PropertySubject* const subject : property_subjects())
        all.insert(all.end(), subject->properties.begin(), subject->properties.end());
    return all;
}

TEST(PropertyCatalogueTest, EachPropertyHasItsOwnNameAndItsSentences) {
    const std::vector<const Property*> all = all_properties();
    std::set<std::string_view> names;
    for (const Property* const one : all) {
        SCOPED_TRACE(one->name);
        const bool has_parts = std::ranges::count(all, one, &Property::part_of) > 0;
        EXPECT_TRUE(names.insert(one->name).second);
        EXPECT_TRUE(std::string_view(one->statement).ends_with('.'));
        EXPECT_EQ(std::string_view(one->violated).empty(), has_parts);
    }
}

TEST(PropertyCatalogueTest, FindsANameInAnySpellingButOnlyInItsSimulation) {
    EXPECT_EQ(find_property("Leader_Completeness", Simulation::raft),
              &property::leader_completeness);
    EXPECT_EQ(find_property("acked-records-kept", Simulation::partitions),
              &property::acked_records_kept);
    EXPECT_EQ(find_property("acked-records-kept", Simulation::raft), nullptr);
    EXPECT_EQ(find_property("", Simulation::raft), nullptr);
}

TEST(PropertyCatalogueTest, AScenarioCanNameExactlyThePropertiesThatItChecks) {
    for (const Property* const one : all_properties()) {
        if (one == &property::history) continue;  // it has a line of its own
        const std::string line =
            (is_anomaly(one->name) ? "always no " : "always ") + std::string(one->name);

        const auto scenario = parse_scenario("cluster brokers 1\n" + line + "\nend at 1s", "a");

        const bool is_known = scenario || scenario.error().text().find("cannot apply") != line.npos;
        EXPECT_EQ(is_known, one->is_checked_in(Simulation::scenario)) << line;
    }
}

TEST(PropertySetTest, HasAllPropertiesUntilOneIsWatched) {
    PropertySet set;
    EXPECT_TRUE(set.contains(property::progress));

    set.watch(property::vote_once);
    set.watch(property::vote_once);

    EXPECT_FALSE(set.contains(property::progress));
    EXPECT_EQ(set, PropertySet{&property::vote_once});
}

// core/trace cannot include the catalogue, and a text that differs would have no translation.
TEST(CatalogueOfOldTracesTest, AnOldViolationGetsTheWordsOfItsProperty) {
    using trace::kinds::InvariantViolated;
    for (const char* name : {"at-least-once",
                             "at-most-once",
                             "no-aborted-read",
                             "consumed-in-order",
                             "committed-no-regress",
                             "acked-topics-kept",
                             "lock-exclusion",
                             "worked-once",
                             "worked-in-order",
                             "delivery-limit"}) {
        const Bytes old = trace::encode(InvariantViolated{name, "details"});

        EXPECT_EQ(trace::decode<InvariantViolated>(old)->summary,
                  find_property(name, Simulation::scenario)->violated);
    }
}

}  // namespace
}  // namespace glasslog::sim

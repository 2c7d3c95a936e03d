#include "cli/node/doctor/checks.hpp"

#include "cli/node/doctor/safety.hpp"

#include <gtest/gtest.h>

namespace glasslog::cli {
namespace {

class DoctorTest : public testing::Test {
protected:
    static broker::Config configured(broker::Properties properties) {
        return broker::config_from(std::move(properties), "test").value();
    }

    static os::DiskFacts disk(std::uint64_t free_mib) {
        return {.path = "/data", .space = {std::uint64_t{50'000} << 20, free_mib << 20}};
    }

    // Expects that exactly one finding is not ok, and removes all.
    void expect_one(Severity severity, const std::string& words) {
        Diagnoses bad = std::exchange(found_, {});
        std::erase_if(bad, [](const Diagnosis& one) { return one.severity == Severity::ok; });
        ASSERT_EQ(bad.size(), 1U) << words;
        EXPECT_EQ(bad[0].severity, severity);
        EXPECT_NE(bad[0].text.find(words), std::string::npos) << bad[0].text;
    }

    Diagnoses found_;
};

TEST_F(DoctorTest, SaysWhatAPowerLossCanTake) {
    diagnose_durability(configured({{"glasslog.durable.acks", "true"}}), found_);
    diagnose_durability(configured({{"log.flush.interval.messages", "1"}}), found_);
    diagnose_durability(configured({}), found_);
    diagnose_durability(configured({{"glasslog.defaults", "kafka"}}), found_);
    expect_one(Severity::warning, "the last 30 seconds");

    diagnose_durability(configured({{"log.flush.interval.ms", "1000"}}), found_);
    expect_one(Severity::warning, "weaker than the default: log.flush.interval.ms=1000");

    diagnose_durability(configured({{"log.flush.interval.messages", "100"}}), found_);
    expect_one(Severity::warning, "up to 99 records");
}

TEST_F(DoctorTest, NamesWrittenSettingsThatAreWeakerThanTheDefault) {
    diagnose_weak_settings(configured({{"offsets.topic.replication.factor", "1"}}), found_);
    diagnose_weak_settings(configured({{"authorizer.class.name", ""}}), found_);
    expect_one(Severity::warning, "weaker than the default: authorizer.class.name=");

    diagnose_weak_settings(
        configured({{"zookeeper.connect", "zoo"}, {"offsets.topic.replication.factor", "1"}}),
        found_);
    expect_one(Severity::warning, "weaker than the default: offsets.topic.replication.factor=1");
}

TEST_F(DoctorTest, WarnsOfAPublicListenerThatAdvertisesLoopback) {
    diagnose_advertised(configured({{"listeners", "A://:1,B://127.0.0.1:2,C://:3"},
                                    {"listener.security.protocol.map", "A:SSL,B:SSL,C:SSL"},
                                    {"advertised.listeners", "C://shop:3"}}),
                        found_);

    expect_one(Severity::warning, "A is advertised as 127.0.0.1:1");
}

TEST_F(DoctorTest, AdvisesTheLowestLimitOfFilesThatIsEnough) {
    diagnose_limits(configured({}), {20'127, 1}, found_);
    diagnose_limits(configured({}), {20'128, 1}, found_);

    expect_one(Severity::warning, "ulimit -n 20128");
}

TEST_F(DoctorTest, WarnsOfMoreReactorsThanProcessors) {
    diagnose_limits(configured({{"glasslog.reactors", "3"}}), {100'000, 2}, found_);

    expect_one(Severity::warning, "lower glasslog.reactors");
}

TEST_F(DoctorTest, GradesFreeSpace) {
    diagnose_disk(disk(5'000), found_);
    diagnose_disk(disk(4'999), found_);
    expect_one(Severity::warning, "4999 of 50000 MiB");

    diagnose_disk(disk(99), found_);
    expect_one(Severity::failure, "free space");
}

TEST_F(DoctorTest, WarnsOfDisksThatAreSlowOrNotDurable) {
    const auto space = disk(9'000).space;

    diagnose_disk({.space = space, .sync_time = Duration::milliseconds(101)}, found_);
    expect_one(Severity::warning, "faster");

    diagnose_disk({.space = space, .is_in_memory = true}, found_);
    expect_one(Severity::warning, "a reboot deletes");
}

TEST_F(DoctorTest, WarnsOfAClockThatIsNotSynchronizedOrWentBack) {
    const WallTime now = WallTime::from_milliseconds(1'000'000);

    diagnose_clock({false, now, now}, found_);
    expect_one(Severity::warning, "NTP");

    diagnose_clock({true, now, now + Duration::seconds(60)}, found_);
    expect_one(Severity::warning, "60 seconds in the future");
}

TEST_F(DoctorTest, ListsSettingsWithoutEffect) {
    diagnose_unused_settings(
        configured({{"log.retention.hours", "1"}, {"num.io.threads", "4"}, {"node.id", "2"}}),
        found_);

    expect_one(Severity::warning, ": num.io.threads;");
}

}  // namespace
}  // namespace glasslog::cli

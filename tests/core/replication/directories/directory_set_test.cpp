// Several log directories: placement, failure and moves.

#include "tests/core/replication/replica_lab.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace glasslog::replication::test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class TwoDirectories : public ReplicaLab {
public:
    explicit TwoDirectories(std::uint64_t seed = 1, std::int32_t reactors = 1)
        : ReplicaLab(seed, reactors) {
        log_directories = {"data", "data2"};
    }

    void pass(Duration time = Duration::seconds(1)) {
        lab().run_until([this] { return lab().has_crashed(); }, time);
    }

    std::vector<std::string> folders(const std::string& directory) {
        std::vector<std::string> names;
        const auto entries = lab().image().list(directory);
        for (const runtime::DirectoryEntry& entry : *entries) {
            if (entry.is_directory) names.push_back(entry.name);
        }
        return names;
    }

    sim::FaultId break_second() {
        return lab().world().inject(sim::DeadDirectory{NodeId(1), "data2"});
    }

    // Reads the whole log, and returns the offset after its last record.
    std::int64_t read_all(const PartitionId& partition, std::int64_t from = 0) {
        while (true) {
            const Bytes bytes = read(partition, from).records.flatten();
            if (bytes.empty()) return from;
            for (ByteView rest = bytes.view();
                 const auto batch = protocol::BatchView::read(rest);) {
                EXPECT_EQ(batch->base_offset(), Offset(from));
                from = batch->next_offset().value();
                rest = rest.subspan(batch->size());
            }
        }
    }
};

TEST(DirectorySetTest, PlacesReplicasWhereTheFewestAreAndFindsThemAgain) {
    TwoDirectories lab(1, 2);
    ASSERT_TRUE(lab.start());
    lab.create("orders", 8);
    for (int index = 0; index < 8; ++index)
        lab.append(lab.id("orders", index), {.count = index + 1});
    const auto placed = std::exchange(lab.placed, {});

    ASSERT_TRUE(lab.stop());
    ASSERT_TRUE(lab.start());

    EXPECT_EQ(lab.folders("data").size(), 4U);
    EXPECT_EQ(lab.folders("data2").size(), 4U);
    EXPECT_EQ(placed.size(), 8U);
    EXPECT_EQ(lab.placed, placed);
    for (int index = 0; index < 8; ++index)
        EXPECT_EQ(lab.read_all(lab.id("orders", index)), index + 1);
}

TEST(DirectorySetTest, RefusesAPartitionThatIsInTwoDirectories) {
    TwoDirectories lab;
    ASSERT_TRUE(lab.start());
    lab.create("orders");
    lab.pass();
    ASSERT_TRUE(lab.stop());
    sim::DiskImage& disk = lab.lab().image();
    disk.put("data2/orders-0/partition.metadata",
             *disk.contents("data/orders-0/partition.metadata"));

    EXPECT_FALSE(lab.start());

    EXPECT_THAT(lab.open_error, HasSubstr("data2/orders-0: data/orders-0 is the same partition"));
}

TEST(DirectorySetTest, DoesNotFormatAnEmptyDirectoryBesideOneWithPartitions) {
    TwoDirectories lab;
    ASSERT_TRUE(lab.start());
    lab.create("orders");
    lab.pass();
    ASSERT_TRUE(lab.stop());
    lab.log_directories.back() = "unmounted";

    EXPECT_FALSE(lab.start());

    EXPECT_THAT(lab.open_error, HasSubstr("is not formatted"));
}

TEST(DirectorySetTest, AnErrorTakesOnlyTheReplicasOfItsDirectoryOffline) {
    TwoDirectories lab;
    ASSERT_TRUE(lab.start());
    lab.manager().on_failure([](const IoError& error) { ADD_FAILURE() << error.text(); });
    lab.create("orders", 4);
    for (int index = 0; index < 4; ++index)
        lab.append(lab.id("orders", index), {});
    const sim::FaultId fault = lab.break_second();

    EXPECT_EQ(lab.append(lab.id("orders", 1), {})->error, WireError::kafka_storage_error);
    lab.lab().world().heal(fault);
    lab.create("later", 2);
    lab.pass(Duration::seconds(10));

    EXPECT_THAT(lab.failed, ElementsAre(lab.placed.at(lab.id("orders", 3))));
    EXPECT_EQ(lab.read(lab.id("orders", 3), 0).error, WireError::kafka_storage_error);
    EXPECT_EQ(lab.append(lab.id("orders", 2), {})->error, WireError::none);
    EXPECT_EQ(lab.manager().move(lab.id("orders", 2), 1), WireError::kafka_storage_error);
    EXPECT_THAT(lab.folders("data"), ElementsAre("later-0", "later-1", "orders-0", "orders-2"));
    EXPECT_EQ(lab.close_logs(), false);
}

TEST(DirectorySetTest, StartsWithoutABrokenDirectoryAndDoesNotReplaceItsReplicas) {
    TwoDirectories lab;
    ASSERT_TRUE(lab.start());
    lab.create("orders", 2);
    lab.append(lab.id("orders", 0), {.count = 2});
    lab.append(lab.id("orders", 1), {.count = 3});
    lab.append(lab.id("orders", 1), {.count = 2});
    lab.delete_records(lab.id("orders", 1), 3);
    ASSERT_TRUE(lab.stop());
    const sim::FaultId fault = lab.break_second();

    ASSERT_TRUE(lab.start()) << lab.open_error;
    lab.create("later");
    lab.pass();

    EXPECT_EQ(lab.read_all(lab.id("orders", 0)), 2);
    EXPECT_EQ(lab.placed.at(lab.id("orders", 1)), storage::unknown_directory);
    EXPECT_THAT(lab.folders("data"), ElementsAre("later-0", "orders-0"));
    EXPECT_EQ(lab.close_logs(), false);
    const Bytes listed = *lab.lab().image().contents("data/recovery-point-offset-checkpoint");
    EXPECT_THAT(std::string(as_text(listed.view())), HasSubstr("orders 1 5"));
    const Bytes starts = *lab.lab().image().contents("data/log-start-offset-checkpoint");
    EXPECT_THAT(std::string(as_text(starts.view())), HasSubstr("orders 1 3"));

    lab.lab().world().heal(fault);
    lab.crash(std::nullopt);
    ASSERT_TRUE(lab.start()) << lab.open_error;
    EXPECT_EQ(lab.read_all(lab.id("orders", 1), 3), 5);
}

TEST(DirectorySetTest, ATopicThatIsCreatedAgainDoesNotGetTheFolderInAFailedDirectory) {
    TwoDirectories lab;
    ASSERT_TRUE(lab.start());
    lab.create("orders", 2);
    lab.append(lab.id("orders", 1), {.count = 5});
    const sim::FaultId fault = lab.break_second();
    lab.append(lab.id("orders", 1), {});
    lab.remove("orders");
    lab.create("orders", 2);
    lab.append(lab.id("orders", 1), {.count = 2});
    lab.pass();
    lab.lab().world().heal(fault);

    lab.crash(std::nullopt);
    ASSERT_TRUE(lab.start());
    lab.pass();

    EXPECT_EQ(lab.read_all(lab.id("orders", 1)), 2);
    EXPECT_THAT(lab.folders("data2"), ElementsAre(testing::EndsWith("-stray")));
}

TEST(DirectorySetTest, DeletesATopicAlsoInAFailedDirectory) {
    TwoDirectories lab;
    ASSERT_TRUE(lab.start());
    lab.create("orders", 2);
    const sim::FaultId fault = lab.break_second();
    EXPECT_EQ(lab.append(lab.id("orders", 1), {})->error, WireError::kafka_storage_error);
    lab.lab().world().heal(fault);

    lab.remove("orders");
    lab.pass(Duration::seconds(61));

    EXPECT_THAT(lab.folders("data2"), IsEmpty());
}

// True if a start would take orders-`index` for a replica that was lost.
bool is_listed_without_folder(TwoDirectories& lab, int index) {
    const sim::DiskImage& disk = lab.lab().image();
    bool is_listed = false;
    for (const std::string& directory : lab.log_directories) {
        if (disk.list(directory + "/orders-" + std::to_string(index))) return false;
        for (const char* name :
             {"/recovery-point-offset-checkpoint", "/new-partition-checkpoint"}) {
            const Bytes file = disk.contents(directory + name).value_or(Bytes());
            const std::string line = "orders " + std::to_string(index);
            is_listed = is_listed || as_text(file.view()).find(line) != std::string_view::npos;
        }
    }
    return is_listed;
}

// Both directories list orders-0, which has moved to the first one, and orders-1 in the second.
void list_two_replicas(TwoDirectories& lab) {
    ASSERT_TRUE(lab.start());
    lab.create("orders", 2);
    lab.pass();
    for (const std::size_t directory : {1U, 0U}) {
        ASSERT_EQ(lab.manager().move(lab.id("orders"), directory), WireError::none);
        lab.pass();
    }
}

TEST(DirectorySetTest, NoCheckpointListsAFolderThatWasGivenUp) {
    for (const bool is_stray : {false, true}) {
        bool has_crashed = true;
        for (std::uint64_t k = 0; has_crashed; ++k) {
            TwoDirectories lab;
            list_two_replicas(lab);
            if (is_stray) lab.crash(std::nullopt);
            if (is_stray) lab.lose_metadata();

            lab.lab().crash_at(lab.lab().boundaries() + k, std::nullopt);
            is_stray ? void(lab.start()) : lab.remove("orders");
            lab.pass();
            has_crashed = lab.lab().has_crashed();
            ASSERT_TRUE(has_crashed || k > 0) << "no crash has happened";
            lab.crash(std::nullopt);

            ASSERT_FALSE(is_listed_without_folder(lab, 0)) << is_stray << " " << k;
            ASSERT_FALSE(is_listed_without_folder(lab, 1)) << is_stray << " " << k;
        }
    }
}

TEST(DirectorySetTest, DeletesATopicOnAFullDisk) {
    TwoDirectories lab;
    list_two_replicas(lab);
    lab.lab().world().inject(sim::FullDisk{NodeId(1), 0});

    lab.remove("orders");
    lab.pass();

    EXPECT_GT(lab.lab().world().faults().back().effects, 0U);
    EXPECT_THAT(lab.folders("data"), testing::Each(testing::EndsWith("-delete")));
    EXPECT_THAT(lab.folders("data2"), testing::Each(testing::EndsWith("-delete")));
    EXPECT_THAT(lab.failed, IsEmpty());
}

// Deletes topics on a full disk. Returns the changes of the disk when the last is created again.
std::uint64_t count_changes_after_failed_writes(int topic_count) {
    TwoDirectories lab;
    lab.log_directories.pop_back();
    for (int topic = 0; topic < topic_count; ++topic)
        lab.create("t" + std::to_string(topic));
    EXPECT_TRUE(lab.start() && lab.stop() && lab.start());
    const sim::FaultId fault = lab.lab().world().inject(sim::FullDisk{NodeId(1), 0});
    for (int topic = topic_count - 1; topic >= 0; --topic) {
        lab.remove("t" + std::to_string(topic));
        lab.pass(Duration::milliseconds(200));
    }
    lab.lab().world().heal(fault);
    const std::uint64_t before = lab.lab().boundaries();
    lab.create("t0");
    lab.pass();
    return lab.lab().boundaries() - before;
}

TEST(DirectorySetTest, OneWriteMakesUpForAllFailedWritesOfACheckpoint) {
    constexpr std::uint64_t changes_to_unmark_a_folder = 2;  // a rename and a sync

    EXPECT_EQ(count_changes_after_failed_writes(5),
              count_changes_after_failed_writes(1) + 4 * changes_to_unmark_a_folder);
}

TEST(DirectorySetTest, AnEarlyDeletionLeavesTheOtherDirectoriesListedInTheFirst) {
    TwoDirectories lab;
    lab.create("orders", 2);
    lab.create("other");
    ASSERT_TRUE(lab.start() && lab.stop() && lab.start());
    ASSERT_THAT(lab.folders("data2"), ElementsAre("orders-1"));

    lab.remove("other");
    lab.pass();

    const Bytes file = *lab.lab().image().contents("data/recovery-point-offset-checkpoint");
    EXPECT_EQ(as_text(file.view()), "0\n2\norders 0 0\norders 1 0\n");
}

// Returns the changes of the disk that a start needs to lower the saved high watermarks.
std::uint64_t count_changes_to_lower(int partition_count) {
    std::vector<std::uint64_t> counts;
    for (const char* const saved : {" 0\n", " 5\n"}) {
        TwoDirectories lab;
        lab.log_directories.pop_back();
        lab.options.opening_logs_max = 1;
        lab.create("orders", partition_count);
        EXPECT_TRUE(lab.start() && lab.stop());
        std::string text = "0\n" + std::to_string(partition_count) + "\n";
        for (int index = 0; index < partition_count; ++index)
            text += "orders " + std::to_string(index) + saved;
        const std::string path = "data/replication-offset-checkpoint";
        EXPECT_TRUE(lab.lab().image().remove(path).has_value());
        lab.lab().image().put(path, Bytes::copy_of(as_bytes(text)));
        const std::uint64_t before = lab.lab().boundaries();
        EXPECT_TRUE(lab.start());
        lab.pass();
        counts.push_back(lab.lab().boundaries() - before);
        EXPECT_EQ(lab.append(lab.id("orders"), {})->error, WireError::none);
    }
    return counts.back() - counts.front();
}

TEST(DirectorySetTest, AStartLowersAllSavedHighWatermarksInOneWrite) {
    const std::uint64_t for_one = count_changes_to_lower(1);

    EXPECT_GT(for_one, 0U);
    EXPECT_EQ(count_changes_to_lower(20), for_one);
}

// Restarts after a crash. Returns how many replicas the start takes for lost.
std::size_t count_lost_at_start(TwoDirectories& lab) {
    lab.crash(sim::CrashModel{});
    EXPECT_TRUE(lab.start()) << lab.open_error;
    storage::OffsetCheckpoint listed = lab.options.opened->checkpoints.at(
        static_cast<std::size_t>(storage::CheckpointKind::recovery_point));
    for (const storage::FoundPartition& found : lab.options.opened->partitions)
        if (found.topic_id) listed.erase(found.name);
    return listed.size();
}

// The crash strikes twice, so that the second start finds a folder that is half made.
TEST(DirectorySetTest, TheOnlyReplicaRefusesItsLostFolderAfterAnyCrashOfAStart) {
    for (const auto model : {std::optional<sim::CrashModel>(), std::optional(sim::CrashModel{})}) {
        bool has_crashed = true;
        for (std::uint64_t k = 0; has_crashed; ++k) {
            TwoDirectories lab(k + 1, 2);
            ASSERT_TRUE(lab.start());
            lab.create("orders", 3);
            for (int index = 0; index < 3; ++index)
                lab.append(lab.id("orders", index), {.count = 2});
            ASSERT_TRUE(lab.stop());
            for (const std::string& directory : lab.log_directories) {
                const std::string name = lab.folders(directory).front();
                ASSERT_TRUE(lab.lab().image().rename(directory + "/" + name, name).has_value());
                ASSERT_TRUE(lab.lab().image().sync_directory(directory).has_value());
            }

            lab.lab().crash_at(lab.lab().boundaries() + k, model);
            has_crashed = !lab.start();
            lab.crash(model);
            lab.lab().crash_at(lab.lab().boundaries() + k / 2, model);
            if (lab.start()) lab.pass();
            lab.crash(model);
            ASSERT_TRUE(lab.start()) << k << lab.open_error;

            int accepted_count = 0;
            for (int index = 0; index < 3; ++index)
                accepted_count += lab.append(lab.id("orders", index), {})->error == WireError::none;
            ASSERT_EQ(accepted_count, 1) << k;
        }
    }
}

TEST(DirectorySetTest, AFolderThatWasGivenUpOnAFullDiskDoesNotCountAsLost) {
    for (const bool is_stray : {false, true}) {
        TwoDirectories lab;
        list_two_replicas(lab);
        if (is_stray) lab.crash(std::nullopt);
        if (is_stray) lab.lose_metadata();
        const sim::FaultId fault = lab.lab().world().inject(sim::FullDisk{NodeId(1), 0});
        is_stray ? void(lab.start()) : lab.remove("orders");
        lab.manager().on_failure([](const IoError&) {});
        lab.pass(Duration::seconds(61));
        lab.lab().world().heal(fault);

        EXPECT_EQ(count_lost_at_start(lab), 0U) << is_stray;
    }
}

TEST(DirectorySetTest, ALaterFolderOfThatNameCountsAsLostAgain) {
    TwoDirectories lab;
    lab.log_directories.pop_back();
    lab.create("orders");
    ASSERT_TRUE(lab.start() && lab.stop() && lab.start());
    const sim::FaultId fault = lab.lab().world().inject(sim::FullDisk{NodeId(1), 0});
    lab.remove("orders");
    lab.pass();
    lab.lab().world().heal(fault);
    lab.create("orders");
    lab.append(lab.id("orders"), {});
    lab.pass(Duration::seconds(125));
    EXPECT_THAT(lab.folders("data"), ElementsAre("orders-0"));
    ASSERT_TRUE(lab.stop());

    ASSERT_TRUE(lab.lab().image().rename("data/orders-0", "orders-0").has_value());
    ASSERT_TRUE(lab.lab().image().sync_directory("data").has_value());

    EXPECT_EQ(count_lost_at_start(lab), 1U);
}

// A node that lists each new partition apart, as if it had thousands.
class LargeNode : public TwoDirectories {
public:
    explicit LargeNode(std::uint64_t seed = 1) : TwoDirectories(seed, 2) {
        options.rewritten_lines_max = 0;
        EXPECT_TRUE(start());
    }

    std::string text_of(const std::string& name) {
        return std::string(
            as_text(lab().image().contents("data/" + name).value_or(Bytes()).view()));
    }

    void lose_folder(const std::string& name) {
        for (const std::string& directory : log_directories) {
            if (!lab().image().rename(directory + "/" + name, name)) continue;
            EXPECT_TRUE(lab().image().sync_directory(directory).has_value());
        }
    }
};

TEST(NewPartitionsTest, AreListedApartUntilTheNextCheckpoint) {
    LargeNode lab;
    lab.create("orders", 2);
    lab.pass();
    EXPECT_EQ(lab.text_of("recovery-point-offset-checkpoint"), "");
    EXPECT_EQ(lab.text_of("new-partition-checkpoint"), "0\n2\norders 0 0\norders 1 0\n");

    lab.pass(Duration::seconds(61));

    EXPECT_EQ(lab.text_of("recovery-point-offset-checkpoint"), "0\n2\norders 0 0\norders 1 0\n");
    EXPECT_EQ(lab.text_of("new-partition-checkpoint"), "0\n0\n");
}

TEST(NewPartitionsTest, TooManyOfThemShareACheckpoint) {
    LargeNode lab;
    lab.create("orders", 200);
    lab.pass(Duration::seconds(10));

    EXPECT_THAT(lab.text_of("recovery-point-offset-checkpoint"), testing::StartsWith("0\n200\n"));
    EXPECT_EQ(lab.text_of("new-partition-checkpoint"), "0\n0\n");
}

// The deletion of another topic moves the lines to the recovery points.
TEST(NewPartitionsTest, ALostFolderIsNoticedAfterAnyCrash) {
    bool has_crashed = true;
    for (std::uint64_t k = 0; has_crashed; ++k) {
        LargeNode lab(k + 1);
        lab.create("other");
        lab.create("orders", 2);
        lab.pass();
        lab.lab().crash_at(lab.lab().boundaries() + k, sim::CrashModel{});
        lab.remove("other");
        lab.pass();
        has_crashed = lab.lab().has_crashed();
        ASSERT_TRUE(has_crashed || k > 0) << "no crash has happened";
        lab.crash(sim::CrashModel{});
        lab.lose_folder("orders-0");
        lab.lose_folder("orders-1");

        ASSERT_EQ(count_lost_at_start(lab), 2U) << k;
    }
}

TEST(NewPartitionsTest, ADeletedOneDoesNotCountAsLostAfterAnyCrash) {
    bool has_crashed = true;
    for (std::uint64_t k = 0; has_crashed; ++k) {
        LargeNode lab(k + 1);
        lab.create("orders", 2);
        lab.pass();
        lab.lab().crash_at(lab.lab().boundaries() + k, sim::CrashModel{});
        lab.remove("orders");
        lab.pass();
        has_crashed = lab.lab().has_crashed();
        ASSERT_TRUE(has_crashed || k > 0) << "no crash has happened";

        ASSERT_EQ(count_lost_at_start(lab), 0U) << k;
    }
}

TEST(NewPartitionsTest, OneThatAppearsDuringACheckpointStaysListed) {
    for (std::uint64_t k = 0; k < 40; ++k) {
        LargeNode lab(k + 1);
        lab.create("other");
        lab.pass();
        const std::uint64_t until = lab.lab().boundaries() + k;
        lab.lab().run_until([&] { return lab.lab().boundaries() >= until; }, Duration::seconds(61));
        lab.create("orders");
        lab.pass();
        lab.crash(sim::CrashModel{});
        lab.lose_folder("orders-0");

        ASSERT_EQ(count_lost_at_start(lab), 1U) << k;
    }
}

TEST(NewPartitionsTest, OneThatWasDeletedOnAFullDiskHidesNoLaterLoss) {
    for (const bool returns : {false, true}) {
        LargeNode lab;
        lab.create("orders");
        lab.pass();
        const sim::FaultId fault = lab.lab().world().inject(sim::FullDisk{NodeId(1), 0});
        lab.remove("orders");
        lab.pass();
        lab.lab().world().heal(fault);
        if (returns) lab.create("orders");
        lab.pass();
        lab.crash(sim::CrashModel{});
        lab.lose_folder("orders-0");

        EXPECT_EQ(count_lost_at_start(lab), returns ? 1U : 0U);
    }
}

TEST(ReplicaMovesTest, ACancelledOrFailedMoveLeavesTheReplicaWhereItIs) {
    TwoDirectories lab;
    ASSERT_TRUE(lab.start());
    lab.create("orders");
    const PartitionId id = lab.id("orders");
    lab.append(id, {.count = 3});
    const auto begin_copy = [&] {
        EXPECT_EQ(lab.manager().move(id, 1), WireError::none);
        EXPECT_TRUE(lab.lab().run_until([&] { return !lab.folders("data2").empty(); }));
    };

    begin_copy();
    EXPECT_EQ(lab.manager().log_sizes().at(0).wanted, 1U);
    EXPECT_EQ(lab.manager().move(id, 0), WireError::none);
    lab.pass();
    EXPECT_THAT(lab.folders("data2"), IsEmpty());
    begin_copy();
    lab.break_second();
    lab.pass();

    EXPECT_EQ(lab.append(id, {})->error, WireError::none);
    EXPECT_EQ(lab.manager().log_sizes().at(0).wanted, 0U);
    EXPECT_THAT(lab.folders("data"), ElementsAre("orders-0"));
}

TEST(ReplicaMovesTest, AMoveThatIsCancelledWhileItsFolderIsCreatedLeavesNothing) {
    TwoDirectories lab;
    ASSERT_TRUE(lab.start());
    lab.create("orders");
    const PartitionId id = lab.id("orders");
    lab.append(id, {.count = 3});

    // Each round cancels one step later, until the folder has appeared in time.
    bool has_folder = false;
    for (int step_count = 0; !has_folder; ++step_count) {
        ASSERT_EQ(lab.manager().move(id, 1), WireError::none);
        int left = step_count;
        ASSERT_TRUE(lab.lab().run_until([&] { return left-- <= 0; }));
        has_folder = !lab.folders("data2").empty();
        ASSERT_EQ(lab.manager().move(id, 0), WireError::none);
        lab.pass();
        ASSERT_THAT(lab.folders("data2"), IsEmpty()) << "after " << step_count << " steps";
    }
}

TEST(ReplicaMovesTest, AStartResumesTheMovesThatWereWaiting) {
    for (const bool is_clean : {true, false}) {
        TwoDirectories lab;
        ASSERT_TRUE(lab.start());
        lab.create("orders", 8);
        lab.configure_brokers({{"replica.alter.log.dirs.io.max.bytes.per.second", "1"}});
        for (const int index : {0, 2, 4, 6}) {
            lab.append(lab.id("orders", index), {.count = 3});
            ASSERT_EQ(lab.manager().move(lab.id("orders", index), 1), WireError::none);
        }
        ASSERT_EQ(lab.manager().move(lab.id("orders", 4), 0), WireError::none);
        lab.pass();
        ASSERT_THAT(lab.folders("data"), testing::SizeIs(4)) << "the throttle holds all of them";

        if (is_clean) {
            ASSERT_TRUE(lab.stop());
        } else {
            lab.crash(sim::all_crash_models().front());
        }
        ASSERT_TRUE(lab.start()) << lab.open_error;
        lab.configure_brokers({{"replica.alter.log.dirs.io.max.bytes.per.second", "1000000"}});
        lab.pass(Duration::seconds(600));

        EXPECT_THAT(lab.folders("data"), ElementsAre("orders-4")) << "its move was cancelled";
        EXPECT_THAT(lab.folders("data2"), testing::SizeIs(7));
    }
}

TEST(ReplicaMovesTest, AStartDoesNotResumeAMoveThatWasCancelledJustBeforeTheStop) {
    TwoDirectories lab;
    ASSERT_TRUE(lab.start());
    lab.create("orders");
    lab.append(lab.id("orders"), {.count = 3});
    ASSERT_EQ(lab.manager().move(lab.id("orders"), 1), WireError::none);
    ASSERT_EQ(lab.manager().move(lab.id("orders"), 0), WireError::none);

    ASSERT_TRUE(lab.stop());
    ASSERT_TRUE(lab.start());
    lab.pass(Duration::seconds(61));

    EXPECT_THAT(lab.folders("data"), ElementsAre("orders-0"));
    EXPECT_THAT(lab.folders("data2"), IsEmpty());
}

TEST(ReplicaMovesTest, AWaitingMoveOfADeletedTopicLeavesNothing) {
    TwoDirectories lab;
    ASSERT_TRUE(lab.start());
    lab.create("orders", 4);
    lab.pass();
    for (const int index : {0, 2})
        ASSERT_EQ(lab.manager().move(lab.id("orders", index), 1), WireError::none);

    lab.remove("orders");
    lab.pass(Duration::seconds(61));

    EXPECT_THAT(lab.folders("data2"), IsEmpty());
}

TEST(ReplicaMovesTest, DoesNotBeginToFillADisk) {
    TwoDirectories lab;
    ASSERT_TRUE(lab.start());
    lab.create("orders");
    const PartitionId id = lab.id("orders");
    lab.append(id, {.count = 3});
    lab.lab().world().inject(sim::FullDisk{NodeId(1), 100'000});

    EXPECT_EQ(lab.manager().move(id, 1), WireError::none);
    lab.pass();

    EXPECT_THAT(lab.folders("data2"), IsEmpty());
    EXPECT_EQ(lab.append(id, {})->error, WireError::none);
}

// Moves a log with a log start of 2 while records are appended. Returns the acknowledged end.
std::int64_t append_during_move(TwoDirectories& lab) {
    const PartitionId id = lab.id("orders");
    std::int64_t end = 4;
    EXPECT_EQ(lab.manager().move(id, 1), WireError::none);
    for (int after_move = 0; after_move < 2;) {
        const auto stored = lab.append(id, {.count = 2});
        if (!stored || stored->error != WireError::none) break;
        end = stored->base_offset.value() + 2;
        if (lab.manager().log_sizes().at(0).directory == 1) ++after_move;
        lab.pass(Duration::milliseconds(10));
        if (lab.lab().has_crashed()) break;
    }
    return end;
}

void prepare_move(TwoDirectories& lab) {
    lab.create("orders", 1, {{"flush.messages", "1"}});
    ASSERT_TRUE(lab.start());
    lab.append(lab.id("orders"), {.count = 2});
    lab.append(lab.id("orders"), {.count = 2});
    lab.delete_records(lab.id("orders"), 2);
    lab.pass(Duration::seconds(61));
}

TEST(ReplicaMovesTest, NoAcknowledgedRecordIsLostByAPowerLossAtAnyBoundary) {
    TwoDirectories whole;
    prepare_move(whole);
    const std::uint64_t first = whole.lab().boundaries();
    const std::int64_t end = append_during_move(whole);
    const std::uint64_t count = whole.lab().boundaries() - first;
    ASSERT_GT(end, 8) << "records are appended during the move";
    whole.pass(Duration::seconds(61));
    ASSERT_THAT(whole.folders("data"), IsEmpty());
    ASSERT_EQ(whole.read_all(whole.id("orders"), 2), end);

    const std::vector<sim::CrashModel> models = sim::all_crash_models();
    int promoted_count = 0;
    for (std::uint64_t k = 0; k < 2 * count; ++k) {
        TwoDirectories lab;
        prepare_move(lab);
        const auto model = k % 2 == 0 ? std::nullopt : std::optional(models[k / 2 % models.size()]);
        lab.lab().crash_at(first + k / 2, model);
        const std::int64_t acknowledged = append_during_move(lab);
        lab.crash(model);
        const sim::DiskImage& disk = lab.lab().image();
        if (!disk.list("data/orders-0") && !disk.list("data2/orders-0")) ++promoted_count;

        ASSERT_TRUE(lab.start()) << k << lab.open_error;
        lab.pass(Duration::seconds(61));

        ASSERT_GE(lab.read_all(lab.id("orders"), 2), acknowledged) << k;
        ASSERT_EQ(lab.read(lab.id("orders"), 2).log_start, Offset(2)) << k;
        ASSERT_EQ(lab.folders("data").size() + lab.folders("data2").size(), 1U) << k;
    }
    EXPECT_GT(promoted_count, 0) << "a crash between the two renames";
}

}  // namespace
}  // namespace glasslog::replication::test

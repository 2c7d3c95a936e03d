// Every fault of the disk acts on files, and counts its effects.

#include "sim/world/world.hpp"
#include "tests/sim/world/support.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <utility>
#include <vector>

namespace glasslog::sim {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

// A node that repeatedly appends to a file and syncs it, and records each result with its time.
class DiskFaultTest : public testing::Test {
protected:
    void SetUp() override {
        node_ = add_script(world_, "a", [this](Script& self) {
            self.runtime().disk.open("log",
                                     runtime::OpenMode::create_or_append,
                                     [this, &self](auto opened) {
                                         ASSERT_TRUE(opened.has_value());
                                         self.files.push_back(std::move(*opened));
                                         again(self);
                                     });
        });
        world_.run_for(Duration::milliseconds(100));
        ASSERT_THAT(said_, StartsWith("ok ok "));
        said_.clear();
    }

    void again(Script& self) {
        self.files[0]->append(text_payload("0123456789"), [this](auto appended) {
            if (!appended) said_ += std::string("append:") + word(appended.error().code) + " ";
        });
        self.files[0]->sync([this, &self](auto synced) {
            said_ += synced ? "ok " : std::string("sync:") + word(synced.error().code) + " ";
            const Instant next = self.runtime().clock.now() + Duration::milliseconds(10);
            self.timers.push_back(self.runtime().executor.at(next, [this, &self] { again(self); }));
        });
    }

    std::string run(Duration duration) {
        said_.clear();
        world_.run_for(duration);
        return said_;
    }

    std::uint64_t effects(FaultId id) {
        return world_.faults().at(static_cast<std::size_t>(id.value()) - 1).effects;
    }

    // Uses the disk as the running process does.
    template <typename F>
    void add_script_on_disk_of(NodeId node, F use) {
        auto* const script = dynamic_cast<Script*>(world_.program(node));
        ASSERT_NE(script, nullptr);
        use(script->runtime().disk);
        world_.run_for(Duration::milliseconds(1));
    }

    World world_{exact_world(5)};
    NodeId node_;
    std::string said_;
    std::vector<std::unique_ptr<runtime::File>> held_;
};

TEST_F(DiskFaultTest, ASlowDiskTakesLonger) {
    const std::size_t healthy = run(Duration::seconds(1)).size();
    const FaultId slow = world_.inject(SlowDisk{node_, 50});

    EXPECT_LT(run(Duration::seconds(1)).size(), healthy / 3);
    EXPECT_GT(effects(slow), 5U);

    world_.heal(slow);
    run(Duration::seconds(1));
    EXPECT_GT(run(Duration::seconds(1)).size(), healthy / 2);
}

TEST_F(DiskFaultTest, OnlyOperationsThatBeganOnASlowDiskCountAsSlowed) {
    run(Duration::milliseconds(100));
    EXPECT_EQ(world_.disk_slow_until(node_), Instant());
    const FaultId slow = world_.inject(SlowDisk{node_, 1000});
    run(Duration::milliseconds(100));

    world_.heal(slow);
    const Instant until = world_.disk_slow_until(node_);

    EXPECT_GT(until, world_.now());
    run(until - world_.now() + Duration::seconds(1));
    EXPECT_EQ(world_.disk_slow_until(node_), until);
}

TEST_F(DiskFaultTest, AStalledDiskContinuesWhenItHeals) {
    const FaultId stall = world_.inject(StallDisk{node_});
    run(Duration::milliseconds(100));
    EXPECT_EQ(run(Duration::seconds(5)), "");
    EXPECT_GT(effects(stall), 0U);

    world_.heal(stall);

    EXPECT_THAT(run(Duration::milliseconds(100)), StartsWith("ok ok "));
}

TEST_F(DiskFaultTest, AFullDiskWritesAPartAndReturnsAnError) {
    const std::size_t before = world_.disk(node_).contents("log")->size();
    const FaultId full = world_.inject(FullDisk{node_, 13});

    EXPECT_THAT(run(Duration::seconds(1)), HasSubstr("append:full"));
    EXPECT_EQ(world_.disk(node_).contents("log")->size(), before + 13);
    EXPECT_GT(effects(full), 0U);
}

TEST_F(DiskFaultTest, AFailedSyncPoisonsTheFileUntilARestart) {
    const FaultId fail = world_.inject(FailSync{node_, "lo"});

    EXPECT_THAT(run(Duration::seconds(1)), HasSubstr("sync:failed append:poisoned sync:poisoned"));
    EXPECT_EQ(effects(fail), 1U);

    world_.inject(Crash{node_});
    world_.inject(Restart{node_});
    EXPECT_THAT(run(Duration::seconds(1)), StartsWith("ok ok "));
}

// Linux marks the pages of a failed sync as clean: they can be read, but are never written.
TEST_F(DiskFaultTest, DataOfAFailedSyncIsLostAtTheNextPowerLoss) {
    world_.inject(FailSync{node_, "log"});
    run(Duration::milliseconds(100));
    const std::size_t synced = world_.disk(node_).contents("log")->size() - 10;
    world_.inject(Crash{node_});
    world_.inject(Restart{node_});
    EXPECT_THAT(run(Duration::seconds(1)), StartsWith("ok ok "));

    world_.inject(PowerLoss{node_, {Unsynced::kept, Unsynced::kept, 0}});

    const Bytes left = *world_.disk(node_).contents("log");
    EXPECT_GT(left.size(), synced + 10);
    EXPECT_EQ(left.view()[synced - 1], '9');
    EXPECT_EQ(left.view()[synced], 0) << "the failed write";
    EXPECT_EQ(left.view()[synced + 10], '0');
}

TEST_F(DiskFaultTest, AFullDiskCreatesNoFilesOrDirectories) {
    world_.inject(FullDisk{node_, 0});
    std::string found;
    add_script_on_disk_of(node_, [&](runtime::Disk& disk) {
        disk.open("new", runtime::OpenMode::create, [&](auto opened) {
            found += opened ? "file " : std::string(word(opened.error().code)) + " ";
        });
        disk.make_directory("folder", [&](auto made) {
            found += made ? "folder " : std::string(word(made.error().code)) + " ";
        });
    });

    EXPECT_EQ(found, "full full ");
}

TEST_F(DiskFaultTest, AFileThatCannotBeReadGivesEioUntilItHeals) {
    runtime::File& file = *dynamic_cast<Script&>(*world_.program(node_)).files.at(0);
    const auto read = [&] {
        std::string found;
        file.read_at(0, 4, [&](Expected<Bytes, IoError> bytes) {
            found = bytes
                        ? std::string(as_text(bytes->view()))
                        : fmt::format("{} {}", word(bytes.error().code), bytes.error().errno_value);
        });
        EXPECT_THAT(run(Duration::milliseconds(100)), StartsWith("ok ok ")) << "writes still work";
        return found;
    };
    const FaultId elsewhere = world_.inject(FailRead{node_, "other"});
    const FaultId here = world_.inject(FailRead{node_, "lo"});

    EXPECT_EQ(read(), "failed 5");
    world_.heal(here);
    EXPECT_EQ(read(), "0123");

    EXPECT_EQ(effects(here), 1U);
    EXPECT_EQ(effects(elsewhere), 0U);
}

TEST_F(DiskFaultTest, AProcessWithoutDescriptorsKeepsItsOpenFiles) {
    const FaultId open = world_.inject(NoDescriptors{node_});
    std::string found;
    add_script_on_disk_of(node_, [&](runtime::Disk& disk) {
        disk.open("log", runtime::OpenMode::read, [&](auto opened) {
            found = opened ? "open" : word(opened.error().code) + (": " + opened.error().text());
        });
    });

    EXPECT_THAT(found, StartsWith("full: ")) << "as on Linux: only one partition goes offline";
    EXPECT_THAT(found, HasSubstr("too many open files"));
    EXPECT_THAT(run(Duration::seconds(1)), StartsWith("ok ok ")) << "the open file still works";
    EXPECT_EQ(effects(open), 1U);
}

// Two workers: a third sync waits.
TEST_F(DiskFaultTest, SyncsOfManyFilesWaitForASlot) {
    const auto time_of = [&](int files) {
        int synced = 0;
        const Instant start = world_.now();
        add_script_on_disk_of(node_, [&](runtime::Disk& disk) {
            for (int i = 0; i < files; ++i) {
                disk.open(fmt::format("file-{}-{}", files, i),
                          runtime::OpenMode::create,
                          [&](auto opened) {
                              held_.push_back(std::move(*opened));
                              runtime::File& file = *held_.back();
                              file.append(text_payload("x"), [](const auto&) {});
                              file.sync([&](const auto&) { ++synced; });
                          });
            }
            world_.run_until([&] { return synced == files; }, Duration::seconds(10));
        });
        return world_.now() - start;
    };

    EXPECT_GT(time_of(40), time_of(2) * 5);
}

TEST_F(DiskFaultTest, ADeadDiskFailsEverything) {
    const FaultId dead = world_.inject(DeadDisk{node_});
    run(Duration::milliseconds(10));

    EXPECT_THAT(run(Duration::seconds(1)), StartsWith("append:failed sync:failed "));
    EXPECT_GT(effects(dead), 10U);
}

TEST_F(DiskFaultTest, ARottenBitStaysFlipped) {
    const FaultId rot = world_.inject(BitRot{node_, "log", 3, 0});
    std::string got;
    for (int i = 0; i < 2; ++i) {
        world_.inject(Crash{node_});
        world_.inject(Restart{node_});
    }
    add_script(world_, "b", [](Script&) {});
    auto& script = static_cast<Script&>(*world_.program(node_));
    world_.run_for(Duration::milliseconds(50));
    script.files[0]->read_at(0, 10, [&](auto bytes) { got = as_text(bytes->view()); });
    world_.run_for(Duration::milliseconds(50));

    EXPECT_EQ(got, "0122456789");
    EXPECT_EQ(effects(rot), 1U);
}

TEST_F(DiskFaultTest, AProcessGoesOnUsingAnOpenFileThatIsLost) {
    const FaultId lost = world_.inject(LoseFile{node_, "log"});

    EXPECT_THAT(run(Duration::milliseconds(100)), StartsWith("ok ok "));
    EXPECT_EQ(effects(lost), 0U);
    world_.inject(PowerLoss{node_, {Unsynced::kept, Unsynced::kept}});
    EXPECT_FALSE(world_.disk(node_).find("log"));
    world_.inject(Restart{node_});
    run(Duration::milliseconds(100));
    EXPECT_EQ(effects(lost), 1U);
}

TEST_F(DiskFaultTest, AnAppendToAShortenedFileLeavesAHole) {
    const DiskImage& disk = world_.disk(node_);
    const std::size_t size = disk.contents("log")->size();

    world_.inject(ShortenFile{node_, "log", 4});
    run(Duration::milliseconds(100));

    EXPECT_THAT(std::string(as_text(disk.contents("log")->view())),
                StartsWith("0123" + std::string(size - 4, '\0') + "0123456789"));
    EXPECT_TRUE(disk.is_open(disk.wounds().at(0)));
}

TEST_F(DiskFaultTest, ANewProcessAppendsAtTheCut) {
    const DiskImage& disk = world_.disk(node_);
    world_.inject(Crash{node_});

    const FaultId cut = world_.inject(ShortenFile{node_, "log", 4});
    world_.inject(Restart{node_});
    run(Duration::milliseconds(100));

    EXPECT_THAT(std::string(as_text(disk.contents("log")->view())), StartsWith("01230123456789"));
    EXPECT_EQ(effects(cut), 1U);
    EXPECT_FALSE(disk.is_open(disk.wounds().at(0)));
}

TEST_F(DiskFaultTest, ZerosReplaceARangeOrAll) {
    const DiskImage& disk = world_.disk(node_);

    world_.inject(ZeroRange{node_, "log", 2, 3});
    const std::string partly(as_text(disk.contents("log")->view()));
    world_.inject(ZeroFile{node_, "log"});

    EXPECT_THAT(partly, StartsWith("01" + std::string(3, '\0') + "56789"));
    EXPECT_EQ(as_text(disk.contents("log")->view()), std::string(partly.size(), '\0'));
}

TEST_F(DiskFaultTest, AnOutdatedFileHasAContentThatWasDurable) {
    DiskImage& disk = world_.disk(node_);
    world_.inject(Crash{node_});
    for (const char* const content : {"one", "two", "three"}) {
        disk.put("state.tmp", Bytes::copy_of(as_bytes(content)));
        ASSERT_TRUE(disk.rename("state.tmp", "state").has_value());
    }

    world_.inject(OutdateFile{node_, "state", 2});
    world_.inject(OutdateFile{node_, "log", 9});
    world_.inject(PowerLoss{node_, {}});

    EXPECT_EQ(as_text(disk.contents("state")->view()), "one");
    EXPECT_EQ(as_text(disk.contents("log")->view()), "0123456789");
}

TEST_F(DiskFaultTest, ACheckerCanSeeWhatTheProcessHasWritten) {
    DiskImage& disk = world_.disk(node_);
    world_.inject(Crash{node_});
    const Bytes written = *disk.contents("log");
    world_.inject(ShortenFile{node_, "log", 8});
    world_.inject(BitRot{node_, "log", 3, 0});
    world_.inject(LoseFile{node_, "log"});

    {
        const WithoutWounds sound(disk);
        EXPECT_EQ(disk.contents("log"), written);
    }

    EXPECT_FALSE(disk.find("log"));
}

TEST_F(DiskFaultTest, ACheckerSeesTheWrittenBytesOfADamagedPartThatIsCutOff) {
    DiskImage& disk = world_.disk(node_);
    world_.inject(Crash{node_});
    const Bytes written = *disk.contents("log");
    world_.inject(ZeroFile{node_, "log"});
    world_.inject(ShortenFile{node_, "log", 8});
    world_.inject(ShortenFile{node_, "log", 4});

    const WithoutWounds sound(disk);

    EXPECT_EQ(disk.contents("log"), written);
}

TEST_F(DiskFaultTest, APowerLossLosesUnsyncedData) {
    world_.inject(SlowDisk{node_, 1000});  // a sync takes seconds now
    run(Duration::milliseconds(500));
    const std::size_t written = world_.disk(node_).contents("log")->size();
    ASSERT_TRUE(world_.disk(node_).sync_directory("").has_value());

    world_.inject(PowerLoss{node_, {}});

    EXPECT_EQ(world_.disk(node_).contents("log")->size(), written - 10);
}

TEST_F(DiskFaultTest, ASlowDiskOfFactorOneCountsNone) {
    const FaultId slow = world_.inject(SlowDisk{node_, 1});
    run(Duration::seconds(1));

    EXPECT_EQ(effects(slow), 0U);
}

TEST_F(DiskFaultTest, APowerLossAfterACrashLosesThePageCache) {
    world_.inject(SlowDisk{node_, 1000});
    run(Duration::milliseconds(500));
    world_.inject(Crash{node_});

    const FaultId first = world_.inject(PowerLoss{node_, {}});
    const FaultId second = world_.inject(PowerLoss{node_, {}});

    EXPECT_EQ(effects(first), 1U);
    EXPECT_EQ(effects(second), 0U) << "no unsynced data is left";
}

}  // namespace
}  // namespace glasslog::sim

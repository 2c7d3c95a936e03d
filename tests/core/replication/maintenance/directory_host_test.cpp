// What DirectoryHost writes to the checkpoint files before the reactors have reported their logs.

#include "core/replication/maintenance/directory_host.hpp"

#include "sim/world/disk/crash_test_node.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace glasslog::replication {
namespace {

using storage::CheckpointKind;
using testing::HasSubstr;
using testing::Not;

TEST(DirectoryHostTest, ListsAFolderWithoutATopicIdOnlyIfItWasListedBefore) {
    sim::CrashTestNode node;
    const runtime::Runtime runtime = node.runtime();
    storage::LogDirectory directory(runtime, "data");
    std::optional<storage::OpenedDirectory> opened;
    directory.open(
        {.owner = {}, .format = storage::MetaProperties{"cluster", NodeId(1), {3, 3}}},
        [&](Expected<storage::OpenedDirectory, IoError> got) { opened = *std::move(got); });
    ASSERT_TRUE(node.run_until([&] { return opened.has_value(); }));
    const auto add_folder = [&](const std::string& topic) -> storage::FoundPartition& {
        storage::FoundPartition& found = opened->partitions.emplace_back();
        found.name = {topic, PartitionIndex(0)};
        return found;
    };
    add_folder("complete").topic_id = Uuid{1, 5};
    add_folder("unfinished");
    opened->checkpoints.at(static_cast<std::size_t>(CheckpointKind::recovery_point))
        .emplace(add_folder("damaged").name, Offset(0));
    DirectoryHost host(directory,
                       *opened,
                       [](const storage::PartitionName&, runtime::IoDone<void>) {});

    bool is_written = false;
    host.write(CheckpointKind::recovery_point,
               [&](const Expected<void, IoError>& outcome) { is_written = outcome.has_value(); });
    ASSERT_TRUE(node.run_until([&] { return is_written; }));

    const Bytes file = *node.image().contents("data/recovery-point-offset-checkpoint");
    const std::string lines(file.view().begin(), file.view().end());
    EXPECT_THAT(lines, HasSubstr("complete 0 0"));
    EXPECT_THAT(lines, HasSubstr("damaged 0 0"));
    EXPECT_THAT(lines, Not(HasSubstr("unfinished")));
}

}  // namespace
}  // namespace glasslog::replication

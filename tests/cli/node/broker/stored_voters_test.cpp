#include "cli/node/broker/stored_voters.hpp"

#include "core/raft/driver/log_batches.hpp"
#include "core/raft/snapshot_file.hpp"
#include "core/storage/names.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <unistd.h>

namespace glasslog::cli {
namespace {

// A batch with a higher offset than any other shows whether its file is read.
class StoredVotersTest : public testing::Test {
protected:
    StoredVotersTest() { std::filesystem::create_directories(folder_); }

    ~StoredVotersTest() override { std::filesystem::remove_all(directory_); }

    static Bytes voters_at(std::int64_t offset, NodeId voter) {
        return raft::voters_batch({raft::VoterSet({raft::Voter{.voter_id = voter}}), {}},
                                  {Offset(offset), LeaderEpoch(1)});
    }

    static Bytes no_voters() { return raft::barrier_batch({Offset(0), LeaderEpoch(1)}); }

    void write_segment(std::int64_t base, const Bytes& batch) {
        write(storage::segment_file_name(Offset(base), storage::SegmentFile::log), batch);
    }

    void write_snapshot(std::int64_t end, const Bytes& batch) {
        write(raft::snapshot_file_name({{Offset(end), LeaderEpoch(1)}}), batch);
    }

    NodeId voter() const {
        const raft::VoterSet voters = stored_voters(directory_);
        return voters.size() == 0 ? no_node : voters.all().front().voter_id;
    }

private:
    void write(const std::string& name, const Bytes& batch) {
        std::ofstream(folder_ + name) << std::string(batch.view().begin(), batch.view().end());
    }

    std::string directory_ = testing::TempDir() + "stored-voters-" + std::to_string(getpid());
    std::string folder_ = directory_ + "/__cluster_metadata-0/";
};

TEST_F(StoredVotersTest, StopsAtTheNewestSegmentWithVoters) {
    write_segment(0, voters_at(999, NodeId(1)));
    write_segment(10, voters_at(10, NodeId(2)));
    write_segment(20, no_voters());

    EXPECT_EQ(voter(), NodeId(2));
}

TEST_F(StoredVotersTest, ReadsTheSegmentThatContinuesAfterTheSnapshot) {
    write_segment(10, voters_at(17, NodeId(2)));
    write_snapshot(15, voters_at(1, NodeId(1)));

    EXPECT_EQ(voter(), NodeId(2));
}

TEST_F(StoredVotersTest, SkipsSegmentsBelowASnapshotOfAStaticQuorum) {
    write_segment(0, voters_at(999, NodeId(1)));
    write_segment(10, no_voters());
    write_snapshot(15, no_voters());

    EXPECT_EQ(voter(), no_node);
}

TEST_F(StoredVotersTest, ContinuesBelowADamagedSnapshot) {
    write_snapshot(0, voters_at(1, NodeId(1)));
    write_segment(0, no_voters());
    write_snapshot(15, no_voters().slice(0, 20));

    EXPECT_EQ(voter(), NodeId(1));
}

}  // namespace
}  // namespace glasslog::cli

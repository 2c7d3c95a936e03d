#pragma once

// The ReplicaManagers of a broker on the simulated disk, and a controller in memory that creates
// and deletes topics.

#include "core/metadata/controller/controller.hpp"
#include "core/protocol/batch/batch_builder.hpp"
#include "core/replication/replica_manager.hpp"
#include "sim/world/disk/crash_test_node.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::replication::test {

struct Batch {
    int count = 1;
    std::int64_t producer = -1;
    int sequence = 0;
    std::size_t value_bytes = 20;
    std::int64_t time = 1000;  // the first record's time; each further record is 1 ms later
};

Payload make_batch(const Batch& batch);

// A topic's configuration.
using Configs = std::vector<std::pair<std::string, std::string>>;

class ReplicaLab {
public:
    explicit ReplicaLab(std::uint64_t seed = 1, std::int32_t reactors = 1);

    // Opens the directory and starts a manager on every reactor; false: the node crashed meanwhile,
    // or open_error is set.
    bool start();

    // Closes all logs and writes the clean-shutdown marker.
    bool stop();

    // Closes all logs; true when every manager stopped cleanly. Empty: the node crashed meanwhile.
    std::optional<bool> close_logs();

    // Destroys everything except the disk and the metadata.
    void crash(std::optional<sim::CrashModel> model);

    // Each changes the metadata and applies the new image on every reactor.
    void create(const std::string& topic, std::int32_t partitions = 1, Configs configs = {});
    void remove(const std::string& topic);
    void configure(const std::string& topic, Configs configs);
    void configure_brokers(Configs configs);
    void fence();  // the partitions lose their leader

    // Before start(): simulates the loss of the metadata.
    void lose_metadata() { image_ = std::make_shared<const metadata::Image>(); }

    PartitionId id(const std::string& topic, std::int32_t index = 0) const;

    // Empty results: the node crashed before the answer.
    std::optional<AppendResult> append(const PartitionId& partition,
                                       const Batch& batch,
                                       std::int16_t acks = -1);
    std::optional<AppendResult> append_bytes(const PartitionId& partition, Payload records);
    std::optional<std::vector<ReadResult>> fetch(FetchRequest request);
    ReadResult read(const PartitionId& partition, std::int64_t from, std::int32_t max = 1 << 20);
    std::optional<ListOffsetReply> list_offset(const PartitionId& partition, std::int64_t time);
    std::optional<DeleteRecordsReply> delete_records(const PartitionId& partition,
                                                     std::int64_t offset);

    ReplicaManager& manager(const PartitionId& partition) {
        return *managers_.at(static_cast<std::size_t>(
            reactor_of(partition, static_cast<std::int32_t>(managers_.size())).value()));
    }

    ReplicaManager& manager() { return *managers_.at(0); }

    sim::CrashTestNode& lab() { return lab_; }

    ReplicaOptions options;
    std::vector<std::string> log_directories{"data"};
    std::string open_error;              // why start() could not open them
    std::map<PartitionId, Uuid> placed;  // the reports for the controller
    std::vector<Uuid> failed;

    template <typename T, typename F>
    std::optional<T> await(F start) {
        auto answer = std::make_shared<std::optional<T>>();
        start([answer](T got) { answer->emplace(std::move(got)); });
        EXPECT_FALSE(answer->has_value()) << "answered from inside the call";
        lab_.run_until([&] { return answer->has_value() || lab_.has_crashed(); });
        return std::move(*answer);
    }

private:
    void alter(metadata::ConfigResourceType type, const std::string& name, Configs configs);
    void decide(const metadata::Request& request);
    bool wait_for(std::shared_ptr<int> left);

    sim::CrashTestNode lab_;
    std::int32_t reactor_count_;
    metadata::Controller controller_;
    Offset next_record_{0};
    std::uint64_t topic_ids_ = 0;
    metadata::ImagePtr image_;
    std::vector<std::unique_ptr<runtime::Runtime>> runtimes_;
    std::unique_ptr<storage::LogDirectories> directory_;
    std::unique_ptr<DirectorySet> places_;
    std::vector<std::unique_ptr<ReplicaManager>> managers_;
};

}  // namespace glasslog::replication::test

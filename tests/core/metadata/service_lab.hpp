#pragma once

// A metadata service on the simulated disk.

#include "core/metadata/driver/service.hpp"
#include "core/storage/log_directory.hpp"
#include "sim/world/disk/crash_test_node.hpp"
#include "tests/core/metadata/registration.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace glasslog::metadata::test {

class ServiceLab {
public:
    explicit ServiceLab(std::uint64_t seed = 1)
        : lab_(sim::CrashTestNode::Options{.seed = seed, .disk = {}, .reactors = 1}) {}

    // Runs the world until `start` has an answer; nullopt if the node crashed before.
    template <typename T, typename F>
    std::optional<T> await(F start) {
        auto answer = std::make_shared<std::optional<T>>();
        start([answer](T got) { answer->emplace(std::move(got)); });
        EXPECT_FALSE(answer->has_value()) << "answered from inside the call";
        lab_.run_until([&] { return answer->has_value() || lab_.has_crashed(); });
        return std::move(*answer);
    }

    // Opens the directory and starts the service; false if the node crashed meanwhile.
    bool start() {
        if (!open()) return false;
        const auto started =
            await<Expected<void, IoError>>([&](auto done) { service_->start(std::move(done)); });
        if (!started) return false;
        EXPECT_TRUE(started->has_value()) << (*started ? "" : started->error().text());
        if (!*started) return false;
        lab_.run_until([&] { return is_leading() || lab_.has_crashed(); }, Duration::seconds(10));
        return !lab_.has_crashed();
    }

    // Why the service does not start; empty if it starts.
    std::string refusal() {
        if (!open()) return "crashed";
        const auto started =
            await<Expected<void, IoError>>([&](auto done) { service_->start(std::move(done)); });
        if (!started) return "crashed";
        return started->has_value() ? std::string() : started->error().text();
    }

    // This node is the active controller, and the first records of its log are committed.
    bool is_leading() {
        return service_->is_active() && image().features.contains("metadata.version");
    }

    // Starts without waiting.
    bool begin_start() {
        if (!open()) return false;
        service_->start([](const Expected<void, IoError>&) {});
        return true;
    }

    bool open() {
        runtime_ = std::make_unique<runtime::Runtime>(lab_.runtime());
        directory_ = std::make_unique<storage::LogDirectory>(*runtime_, "data");
        using Opened = Expected<storage::OpenedDirectory, IoError>;
        auto opened = await<Opened>([&](auto done) {
            directory_->open(
                {.owner = {}, .format = storage::MetaProperties{"cluster", NodeId(1), {3, 3}}},
                std::move(done));
        });
        if (!opened) return false;
        EXPECT_TRUE(opened->has_value());
        ServiceOptions chosen = options(**opened);
        if (has_static_voters) chosen.quorum.configured = static_voters(chosen.quorum.configured);
        chosen.batch = batch;
        chosen.on_step = on_step;
        chosen.controller.has_authorizer = has_authorizer;
        chosen.controller.records_per_request_max = batch.records_max;
        if (snapshot_after_bytes) chosen.snapshot_after_bytes = *snapshot_after_bytes;
        service_ = std::make_unique<Service>(*runtime_, *directory_, std::move(chosen));
        service_->on_failure([this](IoError error) { failure_ = std::move(error); });
        return true;
    }

    // For services that are opened later.
    BatchLimits batch;

    // For services that are opened later.
    StepObserver on_step;

    // For services that are opened later: the voters are in the configuration file.
    bool has_static_voters = false;

    // For services that are opened later: ACLs can be created.
    bool has_authorizer = false;

    static raft::VotersAt static_voters(const raft::VotersAt& voters) {
        std::vector<raft::Voter> all(voters.voters.all().begin(), voters.voters.all().end());
        for (raft::Voter& one : all)
            one.voter_directory_id = {};
        return {no_offset, raft::VoterSet(std::move(all)), 0};
    }

    // A quorum with this node as its only voter.
    static ServiceOptions options(const storage::OpenedDirectory& opened) {
        const raft::Voter self{.voter_id = NodeId(1),
                               .voter_directory_id = opened.meta.directory_id,
                               .endpoints = {{"CONTROLLER", "host", 9093}},
                               .kraft_version_feature = {0, 1}};
        ServiceOptions options;
        options.controller.node = NodeId(1);
        options.controller.notices_disconnects = true;  // like a broker
        options.controller.cluster_id = opened.meta.cluster_id;
        options.quorum.machine.self = raft::key_of(self);
        options.quorum.machine.endpoints = self.endpoints;
        options.quorum.cluster_id = opened.meta.cluster_id;
        options.quorum.configured = {no_offset, raft::VoterSet({self}), 1};
        options.quorum.shutdown =
            opened.clean_shutdown ? storage::Shutdown::clean : storage::Shutdown::unclean;
        options.quorum.is_new = opened.partitions.empty();
        options.quorum.is_foreign = opened.is_foreign;
        return options;
    }

    std::optional<protocol::WireError> create(const std::string& name, int partitions = 1) {
        protocol::CreateTopicsRequest body;
        body.topics.emplace_back();
        body.topics[0].name = name;
        body.topics[0].num_partitions = partitions;
        body.topics[0].replication_factor = 1;
        const auto response = await<protocol::CreateTopicsResponse>([&](auto done) {
            service_->handle<protocol::CreateTopicsResponse>(std::move(body),
                                                             protocol::Version(7),
                                                             std::move(done));
        });
        if (!response) return std::nullopt;
        return response->topics.at(0).error_code;
    }

    std::optional<BrokerEpoch> register_broker(std::uint64_t incarnation) {
        using Registered = protocol::BrokerRegistrationResponse;
        const auto registered = await<Registered>([&](auto done) {
            service_->handle<Registered>(registration_of(NodeId(1), incarnation, {Uuid{3, 3}}),
                                         protocol::Version(4),
                                         std::move(done));
        });
        if (!registered || registered->error_code != protocol::WireError::none) return std::nullopt;
        using Beaten = protocol::BrokerHeartbeatResponse;
        const BrokerEpoch epoch = registered->broker_epoch;
        const auto beaten = await<Beaten>([&](auto done) {
            service_->handle<Beaten>(heartbeat_of(NodeId(1), epoch, image().offset),
                                     protocol::Version(1),
                                     std::move(done));
        });
        if (!beaten || beaten->is_fenced) return std::nullopt;
        return epoch;
    }

    // The connection with the heartbeats of broker 1 ends.
    void disconnect_broker() {
        service_->ask(FenceBroker{NodeId(1),
                                  image().find_broker(NodeId(1))->epoch,
                                  FenceBroker::Sign::disconnected},
                      [](const Response&) {});
    }

    // Crashes the process, or the machine. Only the disk remains.
    void crash(std::optional<sim::CrashModel> model) {
        if (!lab_.has_crashed()) lab_.crash(model);
        drop();
        lab_.reopen();
    }

    void drop() {
        service_.reset();
        directory_.reset();
        runtime_.reset();
    }

    // Creates a durable file in the data directory, like `format`.
    void put_file(const std::string& name, ByteView bytes) {
        sim::DiskImage& image = lab_.image();
        ASSERT_TRUE(image.make_directory("data").has_value());
        const auto inode = image.open("data/" + name, runtime::OpenMode::create);
        ASSERT_TRUE(inode.has_value()) << name;
        image.append(*inode, Payload(Bytes::copy_of(bytes)), WallTime::from_milliseconds(1));
        image.sync_upto(*inode, image.changes(*inode));
        ASSERT_TRUE(image.sync_directory("data").has_value());
    }

    const runtime::Runtime& runtime() const { return *runtime_; }

    Service& service() { return *service_; }

    const std::optional<IoError>& failure() const { return failure_; }

    const Image& image() { return *service_->image(); }

    storage::LogDirectory& directory() { return *directory_; }

    sim::CrashTestNode& lab() { return lab_; }

    std::optional<std::int64_t> snapshot_after_bytes;  // for services that are opened later

private:
    sim::CrashTestNode lab_;
    std::unique_ptr<runtime::Runtime> runtime_;
    std::unique_ptr<storage::LogDirectory> directory_;
    std::unique_ptr<Service> service_;
    std::optional<IoError> failure_;
};

}  // namespace glasslog::metadata::test

#pragma once

// The programs that the nodes of a scenario run: the broker, and clients that record their requests
// and responses in the History.

#include "core/broker/broker.hpp"
#include "core/client/admin/admin.hpp"
#include "core/client/admin/quorum.hpp"
#include "core/client/consumer/consumer.hpp"
#include "core/client/producer/producer.hpp"
#include "core/runtime/gate.hpp"
#include "sim/history/history.hpp"
#include "sim/language/scenario.hpp"
#include "sim/workloads/ecosystem/registry_client.hpp"
#include "sim/workloads/load_program.hpp"
#include "sim/world/world.hpp"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::sim {

// Returns Kafka's code of the error, or -1 if no broker has responded, as trace events have it.
std::int16_t traced_error(const client::ClientError& error);

// How a broker failed: before it was ready, or later.
enum class BrokerEnd : std::uint8_t { never_ready, failed_later };

// A broker. `ended` is called with the error if the broker cannot start, or if its disk fails
// later. A real process would exit then.
class BrokerProgram final : public ServerProgram {
public:
    using Ended = UniqueFunction<void(BrokerEnd end, const IoError& error)>;

    BrokerProgram(std::vector<runtime::Runtime> reactors,
                  broker::Config config,
                  const broker::BrokerRules& rules,
                  Ended ended);

    void start() override;

    bool is_ready() const override { return is_ready_; }

    // nullptr while the broker opens its directory.
    metadata::Service* metadata() { return broker_.metadata(); }

    // The metadata with which a reactor serves this listener now.
    std::shared_ptr<const metadata::Image> image_at(ReactorId reactor, const std::string& listener);

    zookeeper::kafka::Coordination* zookeeper_mode() { return broker_.zookeeper_mode(); }

    std::optional<protocol::WireError> rejection() const { return broker_.rejection(); }

    // The settings with which the broker has started.
    const coordinator::Options& group_options() const { return group_options_; }

    // True if a user's rule elects the leaders of partitions, in place of the controller's own.
    bool has_election_rule() const { return has_election_rule_; }

    broker::Reactor& reactor(std::size_t index) { return broker_.reactor(index); }

    void stop(UniqueFunction<void()> done) override { broker_.stop(std::move(done)); }

private:
    coordinator::Options group_options_;
    bool has_election_rule_;
    broker::Broker broker_;
    Ended ended_;
    bool is_ready_ = false;
    runtime::Gate gate_;
};

// Creates the topics, one after the other. `ready` is called when all of them exist, or with the
// problem when one cannot be created.
class AdminProgram final : public Program {
public:
    using Ready = UniqueFunction<void(std::optional<std::string> problem)>;

    AdminProgram(const runtime::Runtime& runtime,
                 const client::ClusterConfig& cluster,
                 std::vector<TopicSpec> topics,
                 Ready ready);

    void start() override { create_next(); }

private:
    void create_next();

    runtime::Runtime runtime_;
    client::Admin admin_;
    std::vector<TopicSpec> topics_;
    std::size_t created_ = 0;
    Ready ready_;
    runtime::Timer retry_;
    runtime::Gate gate_;
};

// Creates topics at a steady rate. Each is requested once; without a response its outcome stays
// unknown.
class TopicsProgram final : public LoadProgram {
public:
    TopicsProgram(const runtime::Runtime& runtime,
                  const client::ClusterConfig& cluster,
                  const LoadSpec& load,
                  History& history);

    void start() override;

    void finish() override { is_finished_ = true; }

    bool is_idle() const override { return outstanding_ == 0; }

private:
    void tick();
    void create_one();

    runtime::Runtime runtime_;
    LoadSpec load_;
    TopicsLoad work_;
    History& history_;
    client::Admin admin_;
    Instant next_;
    std::int64_t outstanding_ = 0;
    bool is_finished_ = false;
    runtime::Timer timer_;
    runtime::Gate gate_;
};

// Removes voters from the quorum and adds them again, one change after the other. Each change is
// requested once, whether or not the one before succeeded.
class VotersProgram final : public LoadProgram {
public:
    // A controller that may be a voter.
    struct Member {
        NodeId node;
        protocol::VoterEndpoint listener;
    };

    // The bootstrap servers of `cluster` must be controllers.
    VotersProgram(const runtime::Runtime& runtime,
                  const client::ClusterConfig& cluster,
                  std::vector<Member> members,
                  const LoadSpec& load,
                  History& history);

    void start() override;

    void finish() override { is_finished_ = true; }

    bool is_idle() const override { return !is_asking_; }

private:
    void later();
    void ask();
    void change(const client::QuorumView& view);
    void end(bool is_changed);

    runtime::Runtime runtime_;
    std::vector<Member> members_;
    LoadSpec load_;
    History& history_;
    client::QuorumAdmin quorum_;
    bool is_asking_ = false;
    bool is_finished_ = false;
    runtime::Timer timer_;
    runtime::Gate gate_;
};

// Consumes every partition of a topic. It keeps its positions in the History, as an application
// does that stores its positions with its results. It fails at a record that lacks a needed field.
class ConsumerProgram final : public LoadProgram {
public:
    ConsumerProgram(const runtime::Runtime& runtime,
                    const client::ClusterConfig& cluster,
                    const LoadSpec& load,
                    std::int32_t partitions,
                    History& history);

    void start() override;

    void expect_partitions(std::int32_t count) override;

private:
    void poll();
    void decode(const client::ConsumedRecord& record);
    void process(const std::vector<client::ConsumedRecord>& records);

    runtime::Runtime runtime_;
    LoadSpec load_;
    std::int32_t partitions_;
    History& history_;
    client::Consumer consumer_;
    RegistryClient deserializer_;
    runtime::Timer retry_;
    runtime::Gate gate_;
};

// Reads all logs, from the first record to the end, into the History. If the History has
// transactions, it reads them again with read_committed.
class AuditProgram final : public Program {
public:
    using Done = UniqueFunction<void(std::optional<std::string> problem)>;

    AuditProgram(const runtime::Runtime& runtime,
                 const client::ClusterConfig& cluster,
                 std::vector<TopicPartition> partitions,
                 History& history,
                 Done done);

    void start() override;

    // The first partition that is not yet read to its end, and the position there.
    std::string progress() const;

private:
    void read_from_start(client::Consumer& consumer);
    void read();
    bool is_complete() const;
    void finish(std::optional<std::string> problem);

    client::Admin admin_;
    client::Consumer uncommitted_;
    client::Consumer committed_;
    client::Consumer* consumer_ = &uncommitted_;
    std::vector<TopicPartition> partitions_;
    History& history_;
    Done done_;
    std::vector<client::ListedOffset> ends_;
    runtime::Gate gate_;
};

}  // namespace glasslog::sim

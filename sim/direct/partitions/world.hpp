#pragma once

// A world of partitions: the Partition machines of some brokers, which exchange typed messages, and
// the real controller. No bytes, no files, no scheduler: every change is caused by a Command. The
// world executes the effects of a machine like its driver (core/replication/replica.hpp), and
// checks the properties after every step.

#include "sim/direct/partitions/command.hpp"
#include "sim/direct/partitions/controller_host.hpp"
#include "sim/direct/partitions/replica.hpp"
#include "sim/properties/quorum.hpp"
#include "sim/properties/replication.hpp"

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace glasslog::sim::partitions {

struct Broker {
    NodeId id;
    BrokerEpoch epoch{-1};
    BrokerEpoch former_epoch{-1};  // the epoch of the previous process
    bool is_up = false;
    bool wants_shutdown = false;
    bool is_clean = false;  // the last process has shut down cleanly
    std::size_t seen = 0;   // the version of the metadata that it has
    Instant clock = Instant::from_nanoseconds(1);
    std::array<Replica, partitions_max> replicas;
    std::array<bool, partitions_max> is_suspect{};  // has lost records, see unclean_exclusion
};

// Clients 0 and 1 are idempotent producers with acks=all; client 2 has acks=1, client 3 acks=0.
// Each sends one batch at a time.
inline constexpr std::size_t client_count = 4;
inline constexpr std::size_t idempotent_count = 2;

// A batch that a client sent; its number is the index + 1, and stands for the CRC.
struct SentBatch {
    std::uint8_t client = 0;
    std::int32_t record_count = 1;
    Sequence sequence = no_sequence;
    bool is_acked = false;
};

// The number of records in the batch with this number.
constexpr std::int32_t record_count_of(std::int64_t number) {
    return number % 3 == 0 ? 2 : 1;
}

class World {
public:
    explicit World(const WorldOptions& options);

    // Returns false if the command does not apply.
    bool apply(const Command& command);

    // Delivers all messages and completes all writes, until the replicas are in sync.
    void deliver_all();

    const WorldOptions& options() const { return options_; }

    std::span<const Broker> brokers() const {
        return {brokers_.data(), static_cast<std::size_t>(options_.brokers)};
    }

    const ControllerHost& controller() const { return controller_; }

    const std::optional<Finding>& finding() const { return finding_; }

    std::uint64_t steps() const { return steps_; }

    // Returns a hash of the results of all steps, which is equal for equal runs.
    std::uint64_t digest() const { return digest_.value(); }

    // These limit the faults to those that replication must survive. spent_budget() has all that
    // they depend on.
    bool may_crash(const Broker& broker) const;
    bool may_lose_power(const Broker& broker) const;

    std::uint64_t spent_budget() const { return std::uint64_t{crashed_} << 32 | lossy_; }

private:
    // The clients and properties of one partition.
    struct Partition {
        std::array<std::uint32_t, client_count> last_sent{};  // number of the batch; 0: none
        std::array<Offset, 2> consumed{};                     // the position of each consumer
        LeaderEpoch known_epoch = no_leader_epoch;            // by the client that asks for the end
        Offset deleted{0};                                    // the highest offset of DeleteRecords
        std::vector<SentBatch> sent;
        CommittedRecords committed;
        AckedRecordNotLost acked;
        ConsumedStable read;
        EndOffsetMonotonic ends;
        EpochOffsetUnique unique;

        bool is_pruned() const { return deleted > Offset(0); }
    };

    // A replica with its broker.
    struct Place {
        Broker& broker;
        std::size_t index;

        Replica& replica() const { return broker.replicas.at(index); }
    };

    // --- world.cpp: clients, the log, timers, processes
    bool apply_to_replica(const Command& command, const Place& place);
    bool apply_to_broker(const Command& command, Broker& broker);
    bool produce(const Place& place, std::size_t client, bool is_again);
    bool consume(const Place& place, std::size_t consumer);
    bool list(const Place& place);
    bool prune(const Place& place, std::uint32_t kept);
    bool write(const Place& place);
    bool sync(const Place& place);
    bool tick(const Place& place);
    void truncate(const Place& place);
    bool crash(Broker& broker);
    bool lose_power(Broker& broker, std::uint32_t kept);
    void shut_down(Broker& broker);
    void end_process(Broker& broker);
    bool start(Broker& broker);

    // --- messages.cpp: between brokers, and between brokers and the controller
    bool fetch(const Place& place);
    bool serve(const Place& place);
    bool take(const Place& place);
    bool lose(const Place& place);
    bool serve_late(const Place& place);
    FetchAnswer answer(const FetchFlight& flight, std::size_t index);
    bool learn(Broker& broker, std::uint32_t count);
    void take_role(const Place& place, const metadata::PartitionState& state);
    void open(const Place& place);
    void remove(const Place& place);
    bool alter(const Place& place, std::uint32_t which);
    bool altered(const Place& place);
    static void send_alter(const Place& place);
    std::optional<replication::IsrAltered> ask_controller(const Place& place,
                                                          const AlterFlight& flight);
    bool beat(Broker& broker);
    bool report_logs(const Broker& broker);
    bool fence(Broker& broker, bool is_former);
    bool move(std::size_t index, std::uint32_t target);

    // --- effects.cpp: one step of a machine
    void step(const Place& place, const replication::Event& event);
    void change_log(const Place& place,
                    const replication::Effects& effects,
                    const replication::Event& event);
    static void store(Replica& replica, const StoredBatch& batch);
    void answer_produce(const Place& place, const replication::Reply& reply);
    log::BatchFacts facts_of(const StoredBatch& batch, std::size_t index) const;
    log::ProducerState fold(const ReplicaLog& log, std::size_t index) const;

    // --- checks.cpp
    void note(const Property& property, std::optional<std::string> violation);
    void check_step(const Place& place, const replication::Mark& before);
    void check_high_watermark(const Place& place, Offset before);
    void check_new_leader(const Place& place);
    void check_stored(const Place& place, const StoredBatch& batch);
    void check_acked(const Place& place, const StoredBatch& batch);
    void check_candidates(std::size_t index, Offset from);
    void check_quorum(std::size_t index);
    void check_metadata();
    void check_producers(const Place& place);
    bool is_registered(const Broker& broker) const;
    bool leads_now(const Place& place) const;
    void renew_budget();

    // --- settling.cpp: liveness
    void settle();
    void run_round(bool ticks);
    void tick_at_end(const Place& place);
    bool is_settled(std::size_t index) const;
    bool is_last_acked(std::size_t index) const;
    void check_settled(std::size_t index);

    WorldOptions options_;
    ControllerHost controller_;
    std::array<Broker, brokers_max> brokers_;
    std::array<Partition, partitions_max> partitions_;
    std::size_t checked_version_ = 0;
    std::uint32_t crashed_ = 0;  // a bit for each broker that has crashed since all were in sync
    std::uint32_t lossy_ = 0;    // those of them that have lost power
    replication::FetchReply fetched_;  // the last replies
    replication::ListOffsetReply listed_;
    std::uint64_t steps_ = 0;
    std::optional<Finding> finding_;
    StableHash digest_;
};

}  // namespace glasslog::sim::partitions

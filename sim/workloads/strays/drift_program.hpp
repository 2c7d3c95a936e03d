#pragma once

// DriftProgram: a sloppy member of the group `drift_group`. It mostly takes the next step of its
// protocol, and otherwise any other. So it misses rebalances, keeps revoked partitions, uses epochs
// that are off by one, shares an instance id, changes its subscription and its protocol, and
// commits offsets that expire. It also plays several leaders and group coordinators to a share
// coordinator. If other loads have transactions, it commits offsets in some too, and leaves them
// open while it goes on.
//
// It speaks the classic protocol, and those of the other loads, for which the settings are made. It
// reads no records, and no other load has its group, so the applications must not notice it.
// The checks of responses and of derived state judge what the coordinators make of it.

#include "core/client/cluster.hpp"
#include "core/client/producer/producer.hpp"
#include "core/protocol/messages/groups/consumer_group_heartbeat.hpp"
#include "core/protocol/messages/groups/sync_group.hpp"
#include "core/protocol/messages/streams/parts.hpp"
#include "sim/language/scenario.hpp"
#include "sim/workloads/load_program.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::sim {

inline constexpr const char* drift_group = "drifters";

class DriftProgram final : public LoadProgram {
public:
    DriftProgram(const runtime::Runtime& runtime,
                 const client::ClusterConfig& cluster,
                 const DriftLoad& load,
                 const Scenario& setup);

    void start() override;

    void finish() override;

    bool is_idle() const override { return !is_asking_; }

private:
    using Move = void (DriftProgram::*)();

    struct Member {
        Move enter = nullptr;  // the first request of its protocol
        std::string id = {};
        std::optional<std::string> instance_id = {};
        std::int32_t epoch = 0;                                         // or the generation
        std::vector<protocol::SyncGroupRequest::Assignment> plan = {};  // only a leader has one
        std::vector<protocol::ConsumerGroupHeartbeatRequest::TopicPartitions> partitions = {};
        std::vector<protocol::StreamsTaskIds> tasks = {};
    };

    bool speaks(Move enter) const;

    void later();
    void begin_round();
    void end_round(protocol::WireError error);
    bool choose_broker(std::string_view topic, const std::string& key);

    void become_new_member();
    void join();
    void sync();
    void heartbeat();
    void leave_group();
    void consumer_beat();
    void share_beat();
    void streams_beat();
    void commit();
    void fetch_offsets();
    void clean_up();
    void use_share_state();
    void advance_transaction();

    // Returns a random number below `limit`.
    std::int32_t draw(std::int64_t limit);

    bool seldom() { return draw(6) == 0; }

    std::int32_t draw_timeout_ms();
    std::int32_t draw_epoch();
    client::TopicView draw_topic();
    std::vector<std::string> draw_subscription();

    template <typename Request>
    Request draw_beat();

    void see_beat(protocol::WireError error, std::int32_t epoch);

    // `see` gets the response, and must end the round.
    template <typename Request>
    void ask(Request request,
             std::int16_t oldest,
             UniqueFunction<void(const typename Request::Response&)> see);

    template <typename Request>
    void send(Request request, std::int16_t oldest = 0);

    runtime::Runtime runtime_;
    Duration every_;
    std::vector<std::string> topics_;
    std::vector<Move> entries_;  // the first request of each protocol that it speaks
    client::Cluster cluster_;
    bool uses_transactions_ = false;
    std::optional<client::Producer> producer_;
    bool is_producer_busy_ = false;
    bool has_transaction_ = false;
    Member member_;
    Move due_ = nullptr;  // what a correct member would do next
    NodeId broker_ = no_node;
    bool is_view_doubtful_ = true;
    bool is_asking_ = false;
    bool is_finished_ = false;
    runtime::Timer timer_;
};

}  // namespace glasslog::sim

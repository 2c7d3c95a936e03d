#pragma once

// InspectProgram: a monitoring tool that asks random brokers random questions, one after the other.
// It covers the requests, versions and fields that the other loads never send, and changes nothing.
// Like a real tool it often has the wrong broker, an outdated epoch or an unknown name.
//
// With InspectLoad::is_of_records, it only looks up offsets in the topics of applications, and
// reads there. So it works at the edges of a log and its tiers, which consumers have long left
// behind.

#include "core/client/cluster.hpp"
#include "core/protocol/messages/partitions/fetch.hpp"
#include "sim/language/scenario.hpp"
#include "sim/workloads/load_program.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace glasslog::sim {

// The tool names this rack in some Fetches, if the brokers have a replica selector (KIP-392).
inline constexpr const char* inspector_rack = "south";

class InspectProgram final : public LoadProgram {
public:
    InspectProgram(const runtime::Runtime& runtime,
                   const client::ClusterConfig& cluster,
                   const LoadSpec& load,
                   const Scenario& setup);

    void start() override { later(); }

    void finish() override { is_finished_ = true; }

    bool is_idle() const override { return !is_asking_; }

private:
    // What a round is about, and which broker it asks.
    struct Target {
        client::TopicPartition partition;
        Uuid topic_id;
        LeaderEpoch epoch = no_leader_epoch;
        NodeId broker = no_node;
    };

    // The client's side of an incremental fetch session. Source: KIP-227.
    struct FetchSession {
        std::int32_t id = 0;
        std::int32_t epoch = 0;
        protocol::Version version;
        std::set<client::TopicPartition> partitions;
    };

    // What the responses have shown of a partition, so that later questions are near its records.
    struct Landmarks {
        Offset end{0};
        std::int64_t timestamp = 0;
    };

    void later();
    void begin_round();
    void end_round(bool is_answered);
    void choose_target();

    void list_offsets();
    void read_near(Offset offset);
    void fetch();
    void fetch_in_session(protocol::FetchRequest request, std::int32_t poll_count);
    void ask_about_partition();
    void ask_about_topics();
    void ask_about_settings();
    void ask_about_cluster();
    void ask_about_groups();
    void ask_about_transactions();
    void validate_change();

    // Returns a random number below `limit`.
    std::int32_t draw(std::int64_t limit);

    bool flip() { return draw(2) == 0; }

    std::string draw_name(const std::vector<std::string>& names);
    LeaderEpoch draw_epoch();

    // Half of the requests have the newest version, and the others any from `oldest` on.
    rpc::SendOptions draw_options(protocol::VersionRange versions, std::int16_t oldest);

    template <typename Request>
    void ask(Request request, std::int16_t oldest = 0);

    runtime::Runtime runtime_;
    std::string name_;
    Duration every_;
    bool is_of_records_;
    bool names_rack_ = false;
    std::vector<std::string> groups_;
    std::vector<std::string> transactional_ids_;
    client::Cluster cluster_;
    Target target_;
    std::map<NodeId, FetchSession> sessions_;
    std::map<client::TopicPartition, Landmarks> landmarks_;
    bool is_view_doubtful_ = true;
    bool is_asking_ = false;
    bool is_finished_ = false;
    runtime::Timer timer_;
};

}  // namespace glasslog::sim

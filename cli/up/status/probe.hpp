#pragma once

// Polls the listeners of all nodes: do they respond, and what is the state of the quorum?

#include "cli/up/status/status.hpp"
#include "core/client/admin/quorum.hpp"
#include "core/rpc/client.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"
#include "core/zookeeper/client/four_letter_query.hpp"

#include <cstddef>
#include <memory>
#include <optional>
#include <vector>

namespace glasslog::cli {

// A node is identified by its index in the plan, which must outlive this object.
class UpProbe {
public:
    UpProbe(const runtime::Runtime& runtime, const ClusterPlan& plan);

    // Sends ApiVersions to brokers, DescribeQuorum to controllers, srvr to ZooKeeper servers and
    // Metadata to their brokers, except to listeners with a request in flight.
    void poll();

    // Discards the state of a node whose process has ended. Do not call it from a callback.
    void reset(std::size_t node);

    bool is_answering(std::size_t node) const;
    bool has_answered(std::size_t node) const;

    NodeReport report(std::size_t node) const;

    // No request is in flight.
    bool is_settled() const;

    // The views of all controllers that consider themselves leader. There can be two, until the old
    // leader learns of the new epoch.
    std::vector<client::QuorumView> views() const;

private:
    struct Listener;
    using Poll = void (UpProbe::*)(Listener& listener);

    struct Listener {
        std::size_t node = 0;
        Poll poll = nullptr;
        runtime::Endpoint endpoint;
        std::unique_ptr<rpc::Client> client;
        std::optional<zookeeper::FourLetterQuery> query;
        bool is_polled = false;
        bool is_answering = false;
        std::optional<client::QuorumView> view;
        NodeReport report;
        runtime::Gate gate;
    };

    void add_listener(std::size_t node, Poll how, const runtime::Endpoint& endpoint);
    void poll_broker(Listener& listener);
    void poll_controller(Listener& listener);
    void poll_zookeeper_broker(Listener& listener);
    void poll_zookeeper(Listener& listener);
    void take(Listener& listener, bool has_responded);

    runtime::Runtime runtime_;
    const ClusterPlan& plan_;
    std::vector<std::unique_ptr<Listener>> listeners_;
    std::vector<bool> has_answered_;
};

}  // namespace glasslog::cli

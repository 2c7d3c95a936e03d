#pragma once

// ActiveController: the broker that has created /controller. It handles one event at a time:
// decide, write to ZooKeeper, then send control requests. metadata::Controller decides the requests
// of clients and leaders, on an image of the znodes. If a write fails, the controller reads
// everything again.

#include "core/metadata/driver/service.hpp"
#include "core/trace/log.hpp"
#include "core/zookeeper_mode/broker_links.hpp"
#include "core/zookeeper_mode/cluster_reader.hpp"
#include "core/zookeeper_mode/fenced_writes.hpp"
#include "core/zookeeper_mode/znodes.hpp"

namespace glasslog::zookeeper::kafka {

// The parts of the broker that outlive a controller.
struct ControllerContext {
    const runtime::Runtime& runtime;
    BrokerSession& session;
    ConfigWatch& configs;
    const ModeOptions& options;
};

class ActiveController {
public:
    // topic_ids: as the broker has them, for znodes that have lost theirs.
    // fenced: ZooKeeper has rejected a write, because there was another election.
    ActiveController(ControllerContext context,
                     Mandate mandate,
                     TopicIds topic_ids,
                     runtime::Task fenced);

    // Sends nothing afterwards. Requests that wait get NOT_CONTROLLER.
    void stop();

    void ask(metadata::Request request, metadata::Answer<metadata::Response> done);
    void ask(const protocol::ControlledShutdownRequest& request,
             metadata::Answer<protocol::ControlledShutdownResponse> done);

    // A watch on this path has fired.
    void notify(const std::string& path);

    void configs_changed(const std::vector<metadata::Record>& records);

    const Mandate& mandate() const { return mandate_; }

    // Null while the controller reads the cluster.
    const metadata::Image* image() const { return decider_ ? &decider_->state() : nullptr; }

private:
    // A request, and then its response.
    struct Asked {
        std::variant<metadata::Request, protocol::ControlledShutdownRequest> request;
        metadata::Answer<metadata::Response> done;
        metadata::Answer<protocol::ControlledShutdownResponse> shutdown_done;
        runtime::Task respond;  // set when it is decided

        void refuse(protocol::WireError error, std::string_view message = {});
    };

    // active_controller.cpp: the order of events, and requests
    void enqueue(Asked asked);
    void work();
    void finish();
    void decide(const metadata::Request& request);
    void write_decision(const metadata::Request& request);
    void shut_down(const protocol::ControlledShutdownRequest& request);
    void execute(Plan plan);
    void add_trusted_epochs(std::vector<Write>& writes);
    void written(const Plan& plan);
    void write_failed(const WriteResult& result);
    void release_responses();
    void arm_timer();
    void replay(const std::vector<metadata::Record>& records);
    metadata::Moment moment() const;
    Plan new_plan() const;
    void log(trace::LogLevel level, std::string text) const;

    // watched_znodes.cpp: what the watches report
    void load();
    void take_cluster(StoredCluster cluster, const std::vector<std::string>& deletions);
    void settle_all(
        Plan plan, const std::function<bool(const metadata::PartitionRef&, NodeId)>& has_restarted);
    void read(const std::string& path);
    void read_broker_list();
    void take_brokers(const LiveBrokers& live);
    std::set<NodeId> replay_brokers(const LiveBrokers& live);
    void take_topic_list(const Reply& listed);
    void take_topic(const std::string& name, const Reply& znode);
    void take_deletions(const Reply& listed);
    void take_admin_request(const std::string& path, const Reply& znode);
    void begin_deletion(const Uuid& topic, PartitionChanges& changes);
    bool complete_deletions();
    bool is_deleted_everywhere(const metadata::Topic& topic) const;
    void drop_image();
    void reload();

    ControllerContext context_;
    Mandate mandate_;
    TopicIds topic_ids_;  // for the next load()
    runtime::Task fenced_;
    BrokerLinks links_;

    std::optional<metadata::Controller> decider_;
    std::set<Uuid> deleting_;  // they stay in the image until all replicas are deleted
    std::set<std::string> unreadable_topics_;
    std::map<NodeId, BrokerEpoch> shutting_down_;
    KnownBrokers trusted_;      // as in the znode /brokers
    KnownBrokers live_;         // as they are registered now
    std::set<NodeId> emptied_;  // those that have just returned without any former directory
    std::set<NodeId> doubted_;  // live brokers that may have lost records before they registered
    bool has_producer_ids_ = false;

    bool is_busy_ = false;
    bool have_brokers_changed_ = false;  // since the last announcement
    bool may_complete_deletions_ = false;
    bool is_timer_due_ = false;
    std::set<std::string> fired_;  // paths to read again
    std::deque<Asked> waiting_;
    std::optional<Asked> current_;
    std::vector<runtime::Task> responses_;  // to users, when the brokers have the change

    runtime::Timer timer_;
    runtime::Timer first_balance_timer_;
    runtime::Timer response_timer_;
    runtime::Timer reload_timer_;
    runtime::Timer pause_timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::zookeeper::kafka

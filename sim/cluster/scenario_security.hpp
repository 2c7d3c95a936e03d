#pragma once

// ScenarioSecurity: gives the nodes of a scenario their settings, passwords and certificates,
// carries out the faults of FaultPart::security, and counts what happens to each client.

#include "core/broker/config/config.hpp"
#include "core/metadata/image/records.hpp"
#include "sim/language/scenario.hpp"
#include "sim/language/server_properties.hpp"
#include "sim/workloads/layers.hpp"
#include "sim/workloads/tls_model.hpp"
#include "sim/world/world.hpp"

#include <list>
#include <map>
#include <set>
#include <vector>

namespace glasslog::sim {

// What has happened on the connections that one node has opened.
struct ConnectionCounts {
    std::int64_t logins = 0;
    std::int64_t rejected_logins = 0;
    std::int64_t denials = 0;
    std::int64_t overheard_passwords = 0;
    std::int64_t overheard_records = 0;
    std::int64_t forged_records = 0;
    std::int64_t tls_failures = 0;
};

// Without a `security` line it changes nothing.
class ScenarioSecurity {
public:
    // A message before TLS encrypts it, and the reactor that writes it.
    struct Message {
        std::int64_t connection = 0;
        ReactorId reactor;
        const std::string& listener;
        const runtime::MessageTag& tag;
        const Bytes& bytes;
    };

    struct Ends {
        NodeId client;  // it has opened the connection
        NodeId server;
    };

    // `world` is not used before the first call.
    ScenarioSecurity(const Scenario& scenario, World& world)
        : scenario_(scenario), spec_(scenario.security), world_(world) {}

    // --- for the cluster

    void configure(broker::Config& config) const;

    void add_load(const LoadSpec& load) { loads_.push_back(load); }

    // The first users and ACLs.
    const std::vector<metadata::Record>& bootstrap_records();

    // Called for each reactor at each start of a node.
    runtime::Runtime secured(const std::string& name, const runtime::Runtime& runtime);
    runtime::Runtime secured_server(const std::string& name, const runtime::Runtime& runtime);

    // --- faults

    // Begins a fault of FaultOperation::attack. `nodes` are as many as its kind has.
    FaultId inject(const FaultKind& kind, const std::vector<NodeId>& nodes);
    void heal(FaultId id);
    void heal_all();

    // If the servers use TLS, each connection that a meddler touches is closed, as by these cuts.
    std::vector<Cut> meddled_links() const;

    // For `change-acl`: removes one of the first ACLs, or adds one that may concern this node.
    AclStep random_acl_change(NodeId node);

    // --- what has happened

    // Returns true if counts() has changed.
    bool see(const trace::Event& event);

    const std::map<NodeId, ConnectionCounts>& counts() const { return counts_; }

    // Called for the first event of each sort, with a sentence in English and in Portuguese.
    using Listener = std::function<void(const std::string& en, const std::string& pt)>;

    void on_note(Listener listener) { on_note_ = std::move(listener); }

    void on_message(std::function<void(const Message&)> see) { on_message_ = std::move(see); }

    const Ends& ends(std::int64_t connection) const { return connections_.at(connection); }

    // A removed load stays in this list, because its process and its requests outlast the step.
    const std::vector<LoadSpec>& loads() const { return loads_; }

    bool is_load(const std::string& name) const { return find_load(name) != nullptr; }

    // The principal that the node can prove; empty if it cannot log in.
    std::string principal_of(const std::string& name) const;

private:
    struct Attack {
        trace::kinds::FaultInjected event;
        NodeId node;
        NodeId other;               // no_node stands for all others
        std::int64_t since_ms = 0;  // by the wall clock
        bool is_over = false;

        bool is(FaultSort sort) const { return !is_over && event.sort == sort; }
    };

    const LoadSpec* find_load(const std::string& name) const;
    std::optional<LoginSpec> login_of(const std::string& name) const;
    std::string password_of(const std::string& user) const;
    Certificate certificate_of(const std::string& name) const;
    runtime::Runtime layered(const std::string& name,
                             const runtime::Runtime& runtime,
                             std::optional<runtime::Credentials> credentials);
    ConnectionPtr wrap(const std::string& name,
                       const runtime::Runtime& runtime,
                       ConnectionPtr inner);

    bool have_servers_tls() const { return spec_.has_tls && !scenario_.is_zookeeper_mode; }

    bool is_attacked(FaultSort attacker, std::int64_t connection) const;
    void attack(runtime::Trace& trace, std::int64_t connection, Bytes& message);
    void see_access(const trace::AnyKind& kind);
    void see_wire(const trace::AnyKind& kind, NodeId node);
    ConnectionCounts& counts_of(std::int64_t connection);
    void note(const std::string& key, const std::string& en, const std::string& pt);

    const Scenario& scenario_;
    const SecuritySpec& spec_;
    World& world_;
    std::vector<LoadSpec> loads_;
    std::vector<metadata::Record> records_;
    std::list<LayeredTransport> transports_;  // also of processes that have ended
    std::vector<Attack> attacks_;             // by id
    std::map<std::int64_t, Ends> connections_;
    std::map<NodeId, ConnectionCounts> counts_;
    std::set<std::string> noted_;
    Listener on_note_;
    std::function<void(const Message&)> on_message_;
};

}  // namespace glasslog::sim

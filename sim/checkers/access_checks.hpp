#pragma once

// AccessChecks: the property acls-respected. It takes from a broker only its list of ACLs at the
// moment when a request arrives. Who has sent the request follows from the scenario, and what the
// broker has done from the messages:
//
//   - a login names the user whose password or certificate the node has;
//   - a Fetch response has records, and an OffsetCommit succeeds, only with the rights for it;
//   - no reader, not even the auditor, receives a value that only forbidden requests have carried;
//   - nothing is denied that the ACLs allow.

#include "core/metadata/image/image.hpp"
#include "core/protocol/frame.hpp"
#include "sim/checkers/checker.hpp"
#include "sim/cluster/scenario_security.hpp"

namespace glasslog::sim {

class ScenarioCluster;

class AccessChecks final : public Checker {
public:
    AccessChecks(const SecuritySpec& spec, ScenarioCluster& cluster, Reporter report);
    ~AccessChecks() override;

    void see_event(const trace::Event& event) override;

    // False if the newest ACLs refuse a request that the load repeats until it succeeds.
    bool may_complete(const LoadSpec& load);

    // True if the ACLs of the image hide the topic from a member of the group.
    bool hides(const metadata::ImagePtr& image,
               const std::string& topic,
               const std::string& group) const;

private:
    struct Sending {
        std::string client;
        std::string lack;  // why its value must not be stored; empty if it may be
    };

    // The requests of one connection.
    struct Requests {
        ReactorId reactor;  // the broker's reactor that serves the connection
        std::string listener;
        std::map<std::int32_t, Bytes> sent;  // by correlation id, until they arrive
        std::map<std::int32_t, std::pair<protocol::RequestFrame, metadata::ImagePtr>> arrived;
    };

    // A client, and the metadata that its broker has at that moment.
    struct Asker {
        std::string name;
        metadata::ImagePtr image;
    };

    void see_message(const ScenarioSecurity::Message& message);
    void demand(bool holds, const std::string& client, const std::string& otherwise);
    void see_arrival(const trace::kinds::RequestReceived& request);
    void see_produce(const Asker& asker, const protocol::RequestFrame& request);
    void see_fetched(const Asker& asker, const Bytes& body, protocol::Version version);
    void see_committed(const Asker& asker,
                       const protocol::RequestFrame& request,
                       const Bytes& body);
    void note_value(std::uint64_t hash, const Sending& sending);
    void check_stored(const std::vector<std::uint64_t>& hashes);
    Asker asker_of(std::int64_t connection);

    // Returns "p1 (User:bob) lacks Write on Topic:orders", or "" if the client has this right.
    std::string lack_of(const Asker& asker,
                        protocol::AclOperation operation,
                        protocol::ResourceType type,
                        const std::string& resource) const;

    const SecuritySpec& spec_;
    ScenarioCluster& cluster_;
    Reporter report_;
    std::map<std::int64_t, Requests> connections_;

    std::map<std::uint64_t, Sending> values_;  // by a hash of topic and value
};

}  // namespace glasslog::sim

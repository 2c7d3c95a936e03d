#pragma once

// EnsembleChecks: decides the properties of an ensemble from the committed history and the frames
// that clients send and receive. It reads no state of a server, so the direct and the full
// simulation both use it.

#include "core/base/ids.hpp"
#include "sim/properties/zookeeper/ensemble.hpp"
#include "sim/properties/zookeeper/watch_before_value.hpp"
#include "sim/specification/catalogue.hpp"
#include "sim/specification/evidence.hpp"

#include <deque>
#include <utility>

namespace glasslog::sim::zk {

// Identifies a connection between a client and a server. It is never 0, and never used twice in a
// run.
using Link = Strong<struct LinkTag, std::uint64_t>;

class EnsembleChecks {
public:
    explicit EnsembleChecks(PropertySet watched = {}) : watched_(std::move(watched)) {}

    // Also passes the result of every check on to `reporter`.
    explicit EnsembleChecks(Reporter reporter) : reporter_(std::move(reporter)) {}

    // A server applies a transaction; call this before its replies arrive. Transactions that
    // another server has already applied are ignored.
    void see_transaction(const Transaction& transaction);

    // The tree of a server, after it has applied transactions or loaded a snapshot.
    void see_server(NodeId server, Zxid applied, const Ephemerals& ephemerals);

    // What a client sends and receives, in its order. Replies include watch events. When a client
    // resumes its session, its earlier connection is ignored from then on.
    void see_connect(Link link, const zookeeper::ConnectRequest& request);
    void see_connected(Link link, const zookeeper::ConnectResponse& response);
    void see_request(Link link, const Request& request);
    void see_reply(Link link, const Reply& reply);

    // Records the result of any check, unless there is an earlier finding.
    void report(const Property& property, std::optional<std::string> violation);

    const std::optional<Finding>& finding() const { return finding_; }

    const TreeModel& model() const { return model_; }

private:
    struct Sent {
        Request request;
        Zxid newest;  // the last committed zxid when it was sent
    };

    struct Connection {
        SessionId session;
        Zxid requested_at;
        std::deque<Sent> sent;  // without a reply
    };

    struct Session {
        Link link;
        SessionMonotonic order;
        WatchBeforeValue watches;
        std::map<std::int32_t, Reply> results;  // what committed writes return, by xid
    };

    std::optional<std::string> compare(SessionId id, const Sent& sent, const Reply& reply);

    PropertySet watched_;
    std::optional<Reporter> reporter_;
    TreeModel model_;
    std::map<Link, Connection> connections_;
    std::map<SessionId, Session> sessions_;
    std::optional<Finding> finding_;
};

}  // namespace glasslog::sim::zk

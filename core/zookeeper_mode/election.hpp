#pragma once

// Election: the two ephemeral znodes of a broker. It registers as /brokers/ids/N, and tries to
// create /controller whenever that does not exist. Every round reads the znodes first, so a write
// whose reply was lost needs no special case.

#include "core/metadata/image/image.hpp"
#include "core/zookeeper_mode/session.hpp"

namespace glasslog::zookeeper::kafka {

// What a controller has won. `version` is that of the znode /controller_epoch, which all its writes
// check.
struct Mandate {
    std::int32_t epoch = 0;
    std::int32_t version = 0;

    friend bool operator==(const Mandate&, const Mandate&) = default;
};

// The callbacks run after each round in which they apply, also if nothing has changed.
struct ElectionListener {
    UniqueFunction<void(BrokerEpoch)> on_registered;
    UniqueFunction<void()> on_id_taken;  // by another session; the election waits for its end
    UniqueFunction<void(std::optional<Mandate>)> on_result;
    UniqueFunction<void(std::string)> on_error;  // the round is repeated a second later
};

class Election {
public:
    Election(const runtime::Runtime& runtime,
             BrokerSession& session,
             metadata::Broker self,
             ElectionListener listener);

    // Begins a round: at the start, in a new session, and when a watch on one of the znodes fires.
    void run();

    // Applies to the next registration.
    void set_previous_epoch(BrokerEpoch epoch) { self_.previous_epoch = epoch; }

private:
    void decide(const Reply& registration, const Reply& controller, const Reply& epoch);
    void compete(std::int32_t epoch, std::int32_t version);
    void write(Request request, UniqueFunction<void(Error)> done);
    void end_round();
    void fail(std::string why);

    const runtime::Runtime& runtime_;
    BrokerSession& session_;
    metadata::Broker self_;
    ElectionListener listener_;
    bool is_running_ = false;
    bool is_due_ = false;  // another round follows this one
    runtime::Timer retry_timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::zookeeper::kafka

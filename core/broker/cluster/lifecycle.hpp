#pragma once

// Lifecycle: the state machine of a broker's membership in its cluster. The broker registers with
// the active controller, sends heartbeats, is unfenced when its metadata and logs are ready, and
// requests a controlled shutdown before it stops. Sources: KIP-631, KIP-841;
// docs/explanation/controller.md.
//
//   starting --> recovery --> running
//       |            |           |
//       +------------+-----------+--> leaving --> gone
//
//   starting -> recovery      the controller reports that the broker's metadata is up to date
//   recovery -> running       the logs are open, and the controller has unfenced the broker
//   any      -> leaving       controlled shutdown was requested
//   leaving  -> gone          the controller permits the shutdown, or does not respond in time
//   any      -> gone          registration fails for good, or an unregistered broker stops
//
// A broker must not lead a partition before it can serve it. So its heartbeats ask to stay fenced
// until the logs are open (finish), and it runs only after the controller has confirmed both its
// metadata and its unfencing (on HeartbeatAnswer). Otherwise a restarted broker could be elected
// while it still recovers its logs, and the partition would be unavailable for that long.

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/protocol/errors.hpp"

#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>

namespace glasslog::broker {

enum class LifeStage : std::uint8_t { starting, recovery, running, leaving, gone };

std::string_view name(LifeStage stage);

// The first three are settings of Kafka.
struct LifeTiming {
    Duration heartbeat_interval = settings::broker_heartbeat_interval.default_value;
    Duration session_timeout = settings::broker_session_timeout.default_value;
    Duration registration_timeout = settings::initial_broker_registration_timeout.default_value;
    Duration retry_backoff = Duration::milliseconds(100);  // doubles up to heartbeat_interval
    Duration leave_timeout = Duration::milliseconds(10'000);
    Duration eager_interval = Duration::milliseconds(10);  // while starting
    Duration leaving_interval = Duration::milliseconds(50);
};

// After a failed request, a leaving broker stops within this time: enough for the election of a new
// controller. When a whole cluster stops, its last node has no controller that could respond.
inline constexpr Duration leave_without_controller = Duration::milliseconds(2'000);

// ---------------------------------------------------------------------------------------- events

// The first event: the metadata log is open.
struct LifeBegins {};

struct RegistrationAnswer {
    protocol::WireError error = protocol::WireError::none;
    BrokerEpoch epoch{-1};
};

struct HeartbeatAnswer {
    protocol::WireError error = protocol::WireError::none;
    bool is_caught_up = false;
    bool is_fenced = true;
    bool should_shut_down = false;
};

// The request failed, or the active controller is unknown.
struct ControllerSilent {};

// The active controller has changed: a pending retry is sent at once.
struct ControllerFound {};

// All logs are open.
struct LogsReady {};

// A log directory has failed: the next heartbeat is sent at once.
struct DirectoryLost {};

struct LeaveAsked {};

struct LifeTick {};

using LifeEvent = std::variant<LifeBegins,
                               RegistrationAnswer,
                               HeartbeatAnswer,
                               ControllerSilent,
                               ControllerFound,
                               LogsReady,
                               DirectoryLost,
                               LeaveAsked,
                               LifeTick>;

// --------------------------------------------------------------------------------------- effects

struct Register {};

struct Heartbeat {
    BrokerEpoch epoch;
    bool wants_fence = true;
    bool wants_shut_down = false;
};

// The reason why the broker cannot join the cluster.
struct LifeFailed {
    protocol::WireError error = protocol::WireError::request_timed_out;
};

struct LifeEffects {
    std::variant<std::monostate, Register, Heartbeat> ask;  // one request at a time
    std::optional<LifeStage> entered;
    std::optional<LifeFailed> failed;
    std::optional<Instant> wake_at;  // replaces the previous time
};

struct LifeState {
    LifeStage stage = LifeStage::starting;
    BrokerEpoch epoch{-1};  // -1: not registered
    bool is_fenced = true;
    bool are_logs_ready = false;
    bool is_asking = false;
    bool has_news = false;            // that the last request did not have
    std::uint32_t failure_count = 0;  // consecutive
    // Why the controller has refused the last registration.
    protocol::WireError refusal = protocol::WireError::none;
    Instant deadline = Instant::never();  // ends the wait for registration or shutdown
    Instant next_ask = Instant::never();
};

class Lifecycle {
public:
    explicit Lifecycle(LifeTiming timing) : timing_(timing) {}

    [[nodiscard]] LifeEffects step(Instant now, const LifeEvent& event);

    const LifeState& state() const { return state_; }

private:
    struct Stepper;

    LifeTiming timing_;
    LifeState state_;
};

}  // namespace glasslog::broker

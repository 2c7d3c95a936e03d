#include "core/broker/handlers/coordinator_wait.hpp"

#include "core/broker/reactor.hpp"

#include <memory>
#include <utility>

namespace glasslog::broker {

bool may_wait(const Reactor& reactor, Instant deadline) {
    return !reactor.is_stopping() && reactor.runtime().clock.now() < deadline;
}

// The parked callback owns the timer, so a reactor that stops drops both.
void try_again_soon(Reactor& reactor, std::uint64_t connection, runtime::Task attempt) {
    constexpr Duration pause = Duration::milliseconds(20);
    auto owned = std::make_unique<runtime::Timer>();
    runtime::Timer& timer = *owned;
    const std::uint64_t token = reactor.parked().park<bool>(
        1,
        [kept = std::move(owned), attempt = std::move(attempt)](bool is_connected) mutable {
            if (is_connected) attempt();
        });
    const auto resume = [&reactor, token, connection] {
        reactor.parked().resume(token, reactor.is_connected(connection));
    };
    timer = reactor.runtime().executor.at(reactor.runtime().clock.now() + pause, resume);
}

}  // namespace glasslog::broker

#include "core/zookeeper_mode/election.hpp"

#include "core/base/text/parse.hpp"
#include "core/trace/event.hpp"
#include "core/trace/kinds/zookeeper.hpp"
#include "core/zookeeper_mode/znodes.hpp"

#include <utility>

namespace glasslog::zookeeper::kafka {

Election::Election(const runtime::Runtime& runtime,
                   BrokerSession& session,
                   metadata::Broker self,
                   ElectionListener listener)
    : runtime_(runtime),
      session_(session),
      self_(std::move(self)),
      listener_(std::move(listener)) {}

void Election::run() {
    is_due_ = is_running_;
    if (std::exchange(is_running_, true)) return;
    session_.send_until_answered(
        {exists(paths::broker(self_.id), Watch::yes),
         exists(paths::controller, Watch::yes),
         get_data(paths::controller_epoch)},
        gate_.wrap([this](const Replies& read) { decide(read[0], read[1], read[2]); }));
}

void Election::decide(const Reply& registration, const Reply& controller, const Reply& epoch) {
    if (registration.error == Error::no_auth || controller.error == Error::no_auth) {
        return fail(fmt::format("cannot read the znode {} or {}; check their ACLs",
                                paths::broker(self_.id),
                                paths::controller));
    }
    if (registration.error != Error::ok) {
        const std::string path = paths::broker(self_.id);
        // The registration has two parts, as in Kafka, which takes the czxid from the reply to
        // setData.
        return write(multi({create(path, std::nullopt, CreateMode::ephemeral),
                            set_data(path, broker_text(self_, runtime_.clock.wall()), 0)}),
                     [](Error) {});
    }
    // Two processes with one id would lead the same partitions in the same leader epoch, and append
    // different records at the same offsets. The znode has one owner, so this process waits until
    // that session ends. The property `broker-epochs` checks it.
    if (registration.stat.ephemeral_owner != session_.id()) {
        listener_.on_id_taken();
        return end_round();
    }
    // Zxids only grow, so each registration has a higher broker epoch than the last.
    listener_.on_registered(BrokerEpoch(registration.stat.czxid.value()));
    const auto number = parse_digits<std::int32_t>(epoch.data.value_or(""));
    if (!number || *number == INT32_MAX) {
        return fail(
            fmt::format("the znode {} is missing or has no valid number; set it to the highest "
                        "controller_epoch in the states of the partitions",
                        paths::controller_epoch));
    }
    const bool is_owner = controller.stat.ephemeral_owner == session_.id();
    // One transaction creates /controller and raises the epoch, so both znodes have its zxid. They
    // were read in two requests, though. If another broker was elected in between, this one would
    // take that broker's epoch for its own, and both would pass every fence. The property
    // `controller-exclusion` checks it.
    const bool has_won = is_owner && epoch.stat.mzxid == controller.stat.czxid;
    listener_.on_result(has_won ? std::optional(Mandate{*number, epoch.stat.version})
                                : std::nullopt);
    if (controller.error != Error::ok) return compete(*number + 1, epoch.stat.version);
    if (has_won || !is_owner) return end_round();
    // The epoch has changed since, so this broker is fenced. It makes room for a new election,
    // unless one was held between the two reads.
    session_.send_until_answered(
        {exists(paths::controller)},
        gate_.wrap([this, version = epoch.stat.version](const Replies& read) {
            is_due_ = true;
            if (read.front().stat.ephemeral_owner != session_.id()) return end_round();
            // The check keeps this removal from hitting the /controller of a later winner.
            write(multi({check(paths::controller_epoch, version), remove(paths::controller)}),
                  [](Error) {});
        }));
}

void Election::compete(std::int32_t epoch, std::int32_t version) {
    trace::emit(runtime_.trace,
                trace::kinds::RoleClaimed{paths::controller, trace::ClaimState::trying, epoch});
    const std::string claim = controller_text(self_.id, runtime_.clock.wall());
    // Both parts succeed or neither does. If the epoch were raised in a later request, the last
    // controller could still write after the new one has read the znodes. The write also names the
    // version that was read, so of two brokers that both read epoch 4, only one gets epoch 5. The
    // property `controller-exclusion` checks it.
    write(multi({create(paths::controller, claim, CreateMode::ephemeral),
                 set_data(paths::controller_epoch, std::to_string(epoch), version)}),
          [this, epoch](Error error) {
              if (error != Error::node_exists && error != Error::bad_version) return;
              trace::emit(
                  runtime_.trace,
                  trace::kinds::RoleClaimed{paths::controller, trace::ClaimState::lost, epoch});
          });
}

// The next round finds out what the write has done.
void Election::write(Request request, UniqueFunction<void(Error)> done) {
    const std::string path = request.parts.front().path;
    session_.send(
        {std::move(request)},
        gate_.wrap([this, path, done = std::move(done)](const Replies& replies) mutable {
            const Error error = replies.front().first_error();
            done(error);
            const bool is_race = error == Error::node_exists || error == Error::bad_version;
            const bool is_lost = error == Error::connection_loss || error == Error::session_expired;
            if (error != Error::ok && !is_race && !is_lost) {
                return fail(fmt::format(
                    "cannot write the znode {}: {}; check that its parent exists, and its ACL",
                    path,
                    name(error)));
            }
            is_due_ = true;
            end_round();
        }));
}

void Election::end_round() {
    is_running_ = false;
    if (is_due_) run();
}

void Election::fail(std::string why) {
    retry_timer_ =
        runtime_.executor.at(runtime_.clock.now() + Duration::seconds(1), gate_.wrap([this] {
            is_running_ = false;
            run();
        }));
    listener_.on_error(std::move(why));
}

}  // namespace glasslog::zookeeper::kafka

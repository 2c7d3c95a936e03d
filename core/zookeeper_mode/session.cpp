#include "core/zookeeper_mode/session.hpp"

#include "core/trace/log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::zookeeper::kafka {
namespace {

bool is_unanswered(const Reply& reply) {
    return reply.error == Error::connection_loss || reply.error == Error::session_expired ||
           reply.error == Error::throttled;
}

}  // namespace

std::vector<Request> read_children(std::string_view parent,
                                   const std::vector<std::string>& names,
                                   Watch watch) {
    std::vector<Request> requests;
    for (const std::string& child : names)
        requests.push_back(get_data(fmt::format("{}/{}", parent, child), watch));
    return requests;
}

BrokerSession::BrokerSession(const runtime::Runtime& runtime,
                             ClientOptions options,
                             Renewed renewed,
                             UniqueFunction<void(const WatchEvent&)> on_event)
    : runtime_(runtime),
      options_(std::move(options)),
      renewed_(std::move(renewed)),
      on_event_(std::move(on_event)) {
    open();
}

void BrokerSession::open() {
    ClientListener listener;
    listener.on_event = gate_.wrap([this](const WatchEvent& event) { on_event_(event); });
    listener.on_login_failed = gate_.wrap([this](const std::string& why) { report_login(why); });
    listener.on_state = gate_.wrap([this](SessionState state) {
        if (state == SessionState::connected) {
            login_failed_ = {};
            is_login_reported_ = false;
        }
        if (state != SessionState::expired) return;
        expired_ = std::move(client_);
        open();
        renewed_();
    });
    client_ = std::make_unique<Client>(runtime_, options_, std::move(listener));
}

void BrokerSession::report_login(const std::string& why) {
    if (std::exchange(is_login_reported_, true)) return;
    const std::string text = fmt::format(
        "cannot log in: {}; the section Client of the JAAS file must name a user of the servers' "
        "section Server, or -Dzookeeper.sasl.client=false in KAFKA_OPTS turns the login off",
        why);
    if (login_failed_) return std::exchange(login_failed_, {})(text);
    trace::log(runtime_.trace, trace::LogLevel::error, "broker", "ZooKeeper: " + text);
}

void BrokerSession::send(std::vector<Request> requests, Done done) {
    if (requests.empty())
        return runtime_.executor.post(gate_.wrap([done = std::move(done)]() mutable { done({}); }));

    struct Batch {
        Replies replies;
        std::size_t left = 0;
        Done done;
    };

    const auto batch =
        std::make_shared<Batch>(Batch{Replies(requests.size()), requests.size(), std::move(done)});
    for (std::size_t at = 0; at < requests.size(); ++at) {
        client_->send(std::move(requests[at]), gate_.wrap([batch, at](Reply reply) {
            batch->replies[at] = std::move(reply);
            if (--batch->left == 0) batch->done(std::move(batch->replies));
        }));
    }
}

void BrokerSession::send_until_answered(std::vector<Request> requests, Done done) {
    auto answered = [this, requests, done = std::move(done)](Replies replies) mutable {
        if (std::ranges::any_of(replies, is_unanswered))
            return retry_later(unanswered_, std::move(requests), std::move(done));
        if (note_denied_lists(requests, replies))
            return retry_later(denied_, std::move(requests), std::move(done));
        done(std::move(replies));
    };
    send(std::move(requests), std::move(answered));
}

// Returns true if an ACL hides a list of children. Taken for an empty list, it would mean that all
// brokers or topics are gone.
bool BrokerSession::note_denied_lists(const std::vector<Request>& requests,
                                      const Replies& replies) {
    bool is_denied = false;
    for (std::size_t at = 0; at < replies.size(); ++at) {
        if (requests[at].op != OpCode::get_children2) continue;
        const std::string& path = requests[at].path;
        if (replies[at].error != Error::no_auth) {
            denied_paths_.erase(path);
            continue;
        }
        is_denied = true;
        if (!denied_paths_.insert(path).second) continue;
        trace::log(runtime_.trace,
                   trace::LogLevel::error,
                   "broker",
                   fmt::format("cannot list the znode {}; waiting until its ACL allows this{}",
                               path,
                               options_.login ? "" : "; this broker has no login for ZooKeeper"));
    }
    return is_denied;
}

void BrokerSession::retry_later(Retries& retries, std::vector<Request> requests, Done done) {
    retries.tasks.emplace_back(
        [this, requests = std::move(requests), done = std::move(done)]() mutable {
            send_until_answered(std::move(requests), std::move(done));
        });
    if (retries.tasks.size() > 1) return;
    const auto resend = [&retries] {
        for (runtime::Task& task : std::exchange(retries.tasks, {}))
            task();
    };
    retries.timer = runtime_.executor.at(runtime_.clock.now() + retries.delay, gate_.wrap(resend));
}

void BrokerSession::close(UniqueFunction<void()> done) {
    gate_.close();
    client_->close(std::move(done));
}

}  // namespace glasslog::zookeeper::kafka

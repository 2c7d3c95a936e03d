#include "sim/workloads/zookeeper/session_program.hpp"

#include "core/trace/log.hpp"
#include "sim/history/ensemble_history.hpp"

#include <fmt/format.h>

#include <utility>

namespace glasslog::sim {
namespace {

zookeeper::Request creation_of(const ZnodeOperation& operation) {
    using enum zookeeper::CreateMode;
    const auto plain = operation.is_ephemeral ? ephemeral : persistent;
    const auto numbered = operation.is_ephemeral ? ephemeral_sequential : persistent_sequential;
    zookeeper::Request request = zookeeper::create(operation.path,
                                                   operation.data,
                                                   operation.is_sequential ? numbered : plain);
    if (operation.has_bad_ttl) {
        request.op = zookeeper::OpCode::create_ttl;
        request.ttl_ms = 1'000;
    }
    return request;
}

zookeeper::Request part_of(const ZnodeOperation& operation) {
    const std::string& verb = operation.verb;
    const std::string& path = operation.path;
    const auto watch = operation.sets_watch ? zookeeper::Watch::yes : zookeeper::Watch::no;
    if (verb == "create") return creation_of(operation);
    if (verb == "set") return zookeeper::set_data(path, operation.data, operation.version);
    if (verb == "delete") return zookeeper::remove(path, operation.version);
    if (verb == "check") return zookeeper::check(path, operation.version);
    if (verb == "get") return zookeeper::get_data(path, watch);
    if (verb == "ls") return zookeeper::get_children(path, watch);
    if (verb == "exists") return zookeeper::exists(path, watch);
    return zookeeper::sync(path);
}

}  // namespace

zookeeper::Request request_of(const ZnodeStep& step) {
    std::vector<zookeeper::Request> parts;
    for (const ZnodeOperation& operation : step.operations)
        parts.push_back(part_of(operation));
    const bool is_multi = parts.size() > 1 || parts.front().op == zookeeper::OpCode::check;
    return is_multi ? zookeeper::multi(parts) : parts.front();
}

void SessionProgram::open() {
    zookeeper::ClientOptions options;
    options.ensemble = setup_.ensemble;
    options.session_timeout = setup_.load.session_timeout;
    options.digest_credentials = credentials_;
    zookeeper::ClientListener listener;
    listener.on_state = [this](zookeeper::SessionState state) { see_state(state); };
    listener.on_event = [this](const zookeeper::WatchEvent& event) {
        if (!is_closing_) see(event);
    };
    outstanding_ = 0;
    has_proceeded_ = false;
    is_closing_ = false;
    client_.emplace(setup_.runtime, std::move(options), std::move(listener));
}

void SessionProgram::see_state(zookeeper::SessionState state) {
    if (is_closing_) return;
    has_proceeded_ = state == zookeeper::SessionState::connected;
    if (has_proceeded_) proceed();
    if (state != zookeeper::SessionState::expired) return;
    lose_session();
    open();
}

void SessionProgram::replace_session() {
    if (std::exchange(is_closing_, true)) return;
    lose_session();
    client_->close([this] { open(); });
}

bool SessionProgram::leave(UniqueFunction<void()> done) {
    if (std::exchange(is_closing_, true)) return false;
    lose_session();
    client_->close(std::move(done));
    return true;
}

void SessionProgram::send(zookeeper::Request request, zookeeper::Client::Done done) {
    if (is_connected()) transmit(std::move(request), std::move(done));
}

void SessionProgram::transmit(zookeeper::Request request, zookeeper::Client::Done done) {
    ++outstanding_;
    client_->send(std::move(request),
                  [this, done = std::move(done)](zookeeper::Reply reply) mutable {
                      --outstanding_;
                      if (reply.error == zookeeper::Error::connection_loss) return;
                      if (reply.error == zookeeper::Error::session_expired) return;
                      if (!is_closing_) done(std::move(reply));
                  });
}

void SessionProgram::perform(const ZnodeStep& step) {
    setup_.runtime.executor.post(gate_.wrap([this, step] {
        const ZnodeOperation& first = step.operations.front();
        if (first.verb == "close") return replace_session();
        transmit(request_of(step),
                 [this, first](const zookeeper::Reply& reply) { report(first, reply); });
    }));
}

void SessionProgram::report(const ZnodeOperation& operation, const zookeeper::Reply& reply) {
    const bool is_ok = reply.first_error() == zookeeper::Error::ok;
    const std::string& path = operation.path;
    if (operation.verb == "get")
        return keep_copy(path, is_ok ? number_in(reply.data.value_or("")) : -1);
    if (operation.verb == "ls") return keep_copy(path, is_ok ? std::ssize(reply.names) : -1);
    if (operation.verb == "exists") return keep_copy(path, is_ok ? 1 : 0);
    const std::string result = is_ok ? "done" : name(reply.first_error());
    trace::log(setup_.runtime.trace,
               is_ok ? trace::LogLevel::info : trace::LogLevel::warning,
               "client",
               fmt::format("{} {}: {}", operation.verb, path, result));
}

void SessionProgram::keep_copy(const std::string& path, std::int64_t value) {
    setup_.on_copy(value);
    trace::log(setup_.runtime.trace,
               trace::LogLevel::info,
               "client",
               fmt::format("read {}: {}", path, value));
}

void SessionProgram::ensure(const std::string& path,
                            UniqueFunction<void()> done,
                            std::size_t from) {
    if (has_path_) return done();
    const std::size_t end = path.find('/', from);
    const std::string ancestor = path.substr(0, end);
    auto next = [this, path, end, done = std::move(done)](const zookeeper::Reply&) mutable {
        has_path_ = end == std::string::npos;
        ensure(path, std::move(done), end + 1);
    };
    // A read first, so that the picture of a lesson has no rejected writes that mean nothing.
    send(zookeeper::exists(ancestor),
         [this, ancestor, next = std::move(next)](const zookeeper::Reply& reply) mutable {
             if (reply.error == zookeeper::Error::ok) return next(reply);
             send(zookeeper::create(ancestor, ""), std::move(next));
         });
}

bool SessionProgram::is_connected() const {
    return has_proceeded_ && !is_closing_ && client_->state() == zookeeper::SessionState::connected;
}

runtime::Timer SessionProgram::after(Duration delay, runtime::Task task) {
    return setup_.runtime.executor.at(setup_.runtime.clock.now() + delay, std::move(task));
}

}  // namespace glasslog::sim

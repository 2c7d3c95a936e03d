#include "sim/workloads/zookeeper/recipe_programs.hpp"

#include "core/base/random.hpp"
#include "core/trace/event.hpp"
#include "core/trace/kinds/zookeeper.hpp"
#include "core/zookeeper/tree/membership.hpp"
#include "sim/history/ensemble_history.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <iterator>

namespace glasslog::sim {

void WatchProgram::proceed() {
    if (!must_read_) return;
    const bool sets_watch =
        work_.watching == Watching::always || (work_.watching == Watching::once && !has_read_);
    const auto watch = sets_watch ? zookeeper::Watch::yes : zookeeper::Watch::no;
    const std::string& path = setup_.load.path;
    send(work_.is_of_children ? zookeeper::get_children(path, watch)
                              : zookeeper::get_data(path, watch),
         [this, watch](const zookeeper::Reply& reply) {
             if (reply.error == zookeeper::Error::ok) {
                 has_read_ = true;
                 trace_value(reply);
                 return keep(work_.is_of_children ? std::ssize(reply.names)
                                                  : number_in(reply.data.value_or("")));
             }
             // Only exists sets a watch on an absent znode. Every reader waits for the first value.
             const auto until_created = has_read_ ? watch : zookeeper::Watch::yes;
             send(zookeeper::exists(setup_.load.path, until_created),
                  [this](const zookeeper::Reply& found) {
                      if (found.error == zookeeper::Error::ok) return proceed();
                      keep(-1);
                  });
         });
}

void WatchProgram::trace_value(const zookeeper::Reply& reply) const {
    constexpr std::size_t bytes_max = 256;
    const std::string value = work_.is_of_children
                                  ? fmt::format("[{}]", fmt::join(reply.names, ", "))
                                  : reply.data.value_or("");
    trace::emit(setup_.runtime.trace,
                trace::kinds::ZnodeRead{setup_.load.path, value.substr(0, bytes_max)});
}

void WatchProgram::keep(std::int64_t value) {
    must_read_ = false;
    keep_copy(setup_.load.path, value);
}

void WatchProgram::see(const zookeeper::WatchEvent& /*event*/) {
    must_read_ = true;
    proceed();
}

void WatchProgram::lose_session() {
    if (work_.watching == Watching::always || !has_read_) must_read_ = true;
}

// The znode can still belong to an earlier session of this worker, and vanish with it.
void PresenceProgram::proceed() {
    if (is_present_) return;
    const std::string path = setup_.load.path + "/" + setup_.name;
    const auto mode =
        work_.is_persistent ? zookeeper::CreateMode::persistent : zookeeper::CreateMode::ephemeral;
    const auto created = [this, path](const zookeeper::Reply& reply) {
        is_present_ = reply.error == zookeeper::Error::ok;
        if (reply.error != zookeeper::Error::node_exists) return;
        send(zookeeper::get_data(path, zookeeper::Watch::yes), [this](const auto& read) {
            if (read.error == zookeeper::Error::no_node) proceed();
        });
    };
    ensure(setup_.load.path,
           [this, path, mode, created] { send(zookeeper::create(path, "", mode), created); });
}

void RandomProgram::proceed() {
    ensure(setup_.load.path, [this] { tick(); });
}

void RandomProgram::tick() {
    constexpr std::int64_t in_flight_count_max = 8;
    if (is_finished_ || !is_connected()) return;
    timer_ = after(work_.every, [this] { tick(); });
    if (draw(400) == 0) return replace_session();
    for (std::int32_t count = 1 + draw(2); count > 0; --count) {
        if (outstanding_ < in_flight_count_max) send_one();
    }
}

void RandomProgram::send_one() {
    if (work_.only_reads) {
        const char* const verb = draw(2) == 0 ? "sync" : draw(2) == 0 ? "get" : "ls";
        ZnodeStep step;
        step.operations.push_back(draw_operation(verb));
        return send(request_of(step), [](const zookeeper::Reply&) {});
    }
    if (work_.is_varied && setup_.may_reconfigure && draw(10) == 0) {
        return send(zookeeper::get_data(std::string(zookeeper::config_path)),
                    [this](const zookeeper::Reply& read) { reconfigure(read.data.value_or("")); });
    }
    if (work_.is_varied && draw(3) != 0)
        return send(draw_varied_request(), [](const zookeeper::Reply&) {});
    static constexpr std::array
        verbs{"create", "create", "set", "set", "delete", "get", "get", "exists", "ls", "sync"};
    ZnodeStep step;
    step.operations.push_back(draw_operation(verbs.at(std::size_t(draw(int{verbs.size()})))));
    const ZnodeOperation first = step.operations.front();
    if (first.verb == "create" && draw(3) == 0) step.operations.push_back(draw_operation("check"));
    send(request_of(step), [this, first](const zookeeper::Reply& reply) {
        if (!first.is_sequential || reply.first_error() != zookeeper::Error::ok) return;
        const std::string& path = reply.parts.empty() ? reply.path : reply.parts.front().path;
        send(zookeeper::remove(path), [](const zookeeper::Reply&) {});
    });
}

// Turns one or two participants into observers, or the reverse. Two participants remain, so that
// the ensemble survives the loss of a disk. A single change therefore names the version that it has
// read, and only a whole list may replace any version.
void RandomProgram::reconfigure(const std::string& config) {
    auto servers = zookeeper::parse_servers(config, '\n');
    if (!servers || servers->empty()) return;
    zookeeper::Servers changed;
    for (std::int32_t left = 1 + draw(2); left > 0; --left) {
        const auto count = static_cast<std::int32_t>(servers->size());
        auto& [id, server] = *std::next(servers->begin(), draw(count));
        server.is_observer = !server.is_observer;
        changed[id] = server;
    }
    const auto votes = [](const auto& entry) { return !entry.second.is_observer; };
    if (std::ranges::count_if(*servers, votes) < 2) return;
    const bool is_whole = draw(2) == 0;
    std::string list = zookeeper::config_text(is_whole ? *servers : changed, zookeeper::Zxid(0));
    list.resize(list.rfind('\n'));  // the last line has the version
    std::ranges::replace(list, '\n', ',');
    zookeeper::Request request{.op = zookeeper::OpCode::reconfig};
    request.zxid = is_whole ? zookeeper::Zxid(-1) : zookeeper::config_version(config);
    request.texts.resize(3);
    request.texts.at(is_whole ? 2 : 0) = list;
    send(std::move(request), [](const zookeeper::Reply&) {});
}

ZnodeOperation RandomProgram::draw_operation(const char* verb) {
    ZnodeOperation operation;
    operation.verb = verb;
    operation.path = setup_.load.path;
    if (operation.verb != "ls") operation.path += fmt::format("/{}", char('a' + draw(3)));
    operation.data = std::to_string(draw(1'000));
    operation.version = draw(3) == 0 ? draw(2) : zookeeper::any_version;
    operation.is_sequential = operation.verb == "create" && draw(3) == 0;
    operation.is_ephemeral = operation.is_sequential || draw(2) == 0;
    operation.has_bad_ttl = draw(100) == 0;
    operation.sets_watch = draw(3) != 0;
    return operation;
}

// Only `box` and `brief` vanish by themselves, so a reader of the others can settle.
zookeeper::Request RandomProgram::draw_varied_request() {
    using enum zookeeper::CreateMode;
    const std::string& root = setup_.load.path;
    zookeeper::Request request{.path = draw_path()};
    switch (draw(12)) {
        case 0:
            return zookeeper::multi({zookeeper::create(root + "/box", "", container),
                                     zookeeper::create(root + "/box/x", "", ephemeral)});
        case 1:
            return zookeeper::remove(root + "/box/x");
        case 2:
            request = zookeeper::create(root + "/brief", std::nullopt, persistent_with_ttl);
            request.ttl_ms = 1 + draw(1'000);
            return request;
        case 3:
            request.op = zookeeper::OpCode::set_acl;
            request.acl = draw_acl();
            request.version = draw(3) - 1;
            return request;
        case 4:
        case 5:
            request = zookeeper::multi({});
            for (std::int32_t left = 2 + draw(3); left > 0; --left)
                request.parts.push_back(draw_write());
            return request;
        case 6:
        case 7:
            return draw_write();
        default:
            return draw_read();
    }
}

// Returns a request that may also be a part of a multi.
zookeeper::Request RandomProgram::draw_write() {
    using enum zookeeper::CreateMode;
    const std::string path = draw_path();
    const std::string data = std::to_string(draw(1'000));
    const std::int32_t chance = draw(4);
    if (chance == 0) return zookeeper::set_data(path, data);
    if (chance == 1) return zookeeper::remove(path);
    zookeeper::Request request =
        zookeeper::create(path, data, draw(3) == 0 ? ephemeral : persistent);
    request.op = zookeeper::OpCode::create2;
    request.acl = draw_acl();
    return request;
}

zookeeper::Request RandomProgram::draw_read() {
    using enum zookeeper::OpCode;
    constexpr std::int32_t watch_selector_count = 5;
    const std::string path = draw(3) == 0 ? setup_.load.path : draw_path();
    const auto watch = static_cast<zookeeper::Watch>(draw(2) == 0);
    switch (draw(8)) {
        case 0:
            return zookeeper::add_watch(path, zookeeper::WatchType::persistent);
        case 1:
            return zookeeper::add_watch(path, zookeeper::WatchType::recursive);
        case 2:
        case 3:
            return {.op = remove_watches, .path = path, .mode = 1 + draw(watch_selector_count)};
        case 4:
            return {.op = get_ephemerals, .data = path};
        case 5:
            return {.op = get_all_children_number, .path = path};
        default: {
            zookeeper::Request children = zookeeper::get_children(path, watch);
            children.op = get_children;
            return {.op = multi_read, .parts = {zookeeper::get_data(draw_path(), watch), children}};
        }
    }
}

std::string RandomProgram::draw_path() {
    static constexpr std::array names{"/a", "/a", "/b", "/a/x", "/box/x"};
    return setup_.load.path + names.at(std::size_t(draw(int{names.size()})));
}

// Everybody may always read, so that no watch event is withheld.
std::vector<zookeeper::Acl> RandomProgram::draw_acl() {
    if (draw(2) == 0) return zookeeper::open_acl();
    return {{zookeeper::all_permissions, {"auth", ""}},
            {static_cast<std::int32_t>(zookeeper::Permission::read), {"world", "anyone"}}};
}

std::int32_t RandomProgram::draw(std::int32_t bound) {
    const std::uint64_t number = setup_.runtime.random.draw("load", "request");
    return static_cast<std::int32_t>(below(number, static_cast<std::uint64_t>(bound)));
}

}  // namespace glasslog::sim

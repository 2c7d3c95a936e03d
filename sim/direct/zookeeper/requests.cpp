#include "sim/direct/zookeeper/requests.hpp"

#include <utility>

namespace glasslog::sim::zk {
namespace {

using zookeeper::CreateMode;

constexpr std::int64_t znode_ttl_ms = 1'500;
constexpr std::uint32_t invalid_ttl_mode = 7;

Request with_op(Request request, OpCode op) {
    request.op = op;
    return request;
}

// A sequential znode is a child of `path`.
Request create_request(const std::string& path, const std::string& data, std::uint32_t number) {
    const auto mode = static_cast<CreateMode>(number % invalid_ttl_mode);
    const bool is_sequential = number == 2 || number == 3 || number == 6;
    const std::string child = (path == "/" ? "" : path) + "/n-";
    Request request = zookeeper::create(is_sequential ? child : path, data, mode);
    if (number == invalid_ttl_mode) request.op = OpCode::create_ttl;
    if (request.op == OpCode::create_ttl) request.ttl_ms = znode_ttl_ms;
    if (mode == CreateMode::ephemeral) request.op = OpCode::create2;
    return request;
}

Request part_of(char digit, const std::string& path, const std::string& data) {
    switch (digit) {
        case '1':
            return create_request(path, data, 0);
        case '2':
            return create_request(path, data, 2);
        case '3':
            return create_request(path, data, 3);
        case '4':
            return zookeeper::set_data(path, data);
        case '5':
            return zookeeper::remove(path);
        default:
            return zookeeper::check(path, digit - '6');
    }
}

Request multi_request(const std::string& path, const std::string& data, std::uint32_t digits) {
    std::vector<Request> parts;
    for (const char digit : digits == 0 ? "" : std::to_string(digits))
        parts.push_back(part_of(digit, path, data));
    return zookeeper::multi(std::move(parts));
}

Request read_request(Verb verb, const std::string& path, zookeeper::Watch watch) {
    if (verb == Verb::get) return zookeeper::get_data(path, watch);
    if (verb == Verb::exists) return zookeeper::exists(path, watch);
    if (verb == Verb::ls) return zookeeper::get_children(path, watch);
    return with_op(
        zookeeper::multi({zookeeper::get_data(path, watch),
                          with_op(zookeeper::get_children(path, watch), OpCode::get_children)}),
        OpCode::multi_read);
}

}  // namespace

Request request_of(const Command& command, const std::string& path, const std::string& data) {
    const Verb verb = command.verb;
    const auto number = static_cast<std::int32_t>(command.count % 1'000);
    if (verb == Verb::create) return create_request(path, data, command.count);
    if (verb == Verb::remove) return zookeeper::remove(path, number - 1);
    if (verb == Verb::set) return zookeeper::set_data(path, data, number - 1);
    if (verb == Verb::multi) return multi_request(path, data, command.count);
    if (Verb::get <= verb && verb <= Verb::reads)
        return read_request(verb, path, static_cast<zookeeper::Watch>(number != 0));
    if (verb == Verb::watch)
        return zookeeper::add_watch(path,
                                    number == 0 ? WatchType::persistent : WatchType::recursive);
    if (verb == Verb::sync) return zookeeper::sync("/");
    Request request;
    request.path = path;
    if (verb == Verb::set_acl) {
        request.op = OpCode::set_acl;
        request.acl = zookeeper::open_acl();
        request.version = number - 1;
    } else if (verb == Verb::unwatch) {
        request.op = OpCode::remove_watches;
        request.mode = number;
    } else if (verb == Verb::ephemerals) {
        request.op = OpCode::get_ephemerals;
        request.data = path;
    } else if (verb == Verb::count) {
        request.op = OpCode::get_all_children_number;
    } else if (verb == Verb::close) {
        request.op = OpCode::close_session;
    }
    return request;
}

}  // namespace glasslog::sim::zk

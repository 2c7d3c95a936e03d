#include "core/zookeeper/wire/messages.hpp"

#include <utility>

namespace glasslog::zookeeper {

Error Reply::first_error() const {
    for (const Reply& part : parts) {
        if (part.error != Error::ok) return part.error;
    }
    return error;
}

Request create(std::string path, Buffer data, CreateMode mode) {
    OpCode op = OpCode::create;
    if (mode == CreateMode::container) op = OpCode::create_container;
    if (mode > CreateMode::container) op = OpCode::create_ttl;
    return {.op = op,
            .path = std::move(path),
            .data = std::move(data),
            .acl = open_acl(),
            .mode = static_cast<std::int32_t>(mode)};
}

Request remove(std::string path, std::int32_t version) {
    return {.op = OpCode::remove, .path = std::move(path), .version = version};
}

Request set_data(std::string path, Buffer data, std::int32_t version) {
    return {.op = OpCode::set_data,
            .path = std::move(path),
            .data = std::move(data),
            .version = version};
}

Request check(std::string path, std::int32_t version) {
    return {.op = OpCode::check, .path = std::move(path), .version = version};
}

Request multi(std::vector<Request> parts) {
    return {.op = OpCode::multi, .parts = std::move(parts)};
}

Request exists(std::string path, Watch watch) {
    return {.op = OpCode::exists, .path = std::move(path), .watch = watch == Watch::yes};
}

Request get_data(std::string path, Watch watch) {
    return {.op = OpCode::get_data, .path = std::move(path), .watch = watch == Watch::yes};
}

Request get_children(std::string path, Watch watch) {
    return {.op = OpCode::get_children2, .path = std::move(path), .watch = watch == Watch::yes};
}

Request sync(std::string path) {
    return {.op = OpCode::sync, .path = std::move(path)};
}

Request add_watch(std::string path, WatchType persistent_or_recursive) {
    return {.op = OpCode::add_watch,
            .path = std::move(path),
            .mode = persistent_or_recursive == WatchType::recursive ? 1 : 0};
}

}  // namespace glasslog::zookeeper

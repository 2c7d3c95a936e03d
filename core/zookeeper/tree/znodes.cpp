#include "core/zookeeper/tree/znodes.hpp"

#include "core/base/check.hpp"

#include <utility>

namespace glasslog::zookeeper {
namespace {

constexpr std::int64_t znode_overhead_bytes = 220;
constexpr std::int64_t acl_overhead_bytes = 72;

std::string_view without_root(std::string_view path) {
    return path == "/" ? std::string_view() : path;
}

std::string key_of(std::string_view path) {
    std::string key(without_root(path));
    if (const std::size_t slash = key.rfind('/'); slash != std::string::npos) key[slash] = '\0';
    return key;
}

}  // namespace

Stat Znode::stat() const {
    // Creations plus deletions. Like Java's int, it wraps around.
    const auto changes = 2 * std::uint32_t(created_count) - std::uint32_t(child_count);
    return {.czxid = czxid,
            .mzxid = mzxid,
            .ctime = ctime,
            .mtime = mtime,
            .version = version,
            .cversion = static_cast<std::int32_t>(changes),
            .aversion = aversion,
            .ephemeral_owner = owner,
            .data_length = static_cast<std::int32_t>(bytes_of(data)),
            .child_count = child_count,
            .pzxid = pzxid};
}

std::int64_t bytes_of(const Buffer& data) {
    return data ? std::ssize(*data) : 0;
}

std::int64_t bytes_of(const std::vector<Acl>& acl) {
    std::int64_t bytes = 0;
    for (const Acl& entry : acl)
        bytes += acl_overhead_bytes + std::ssize(entry.identity.id);
    return bytes;
}

std::int64_t bytes_of(std::string_view path, const Znode& znode) {
    const std::int64_t path_copies = znode.kind == ZnodeKind::persistent ? 1 : 2;
    return znode_overhead_bytes + path_copies * std::ssize(path) + bytes_of(znode.data) +
           bytes_of(znode.acl);
}

const Znode* Znodes::find(std::string_view path) const {
    if (path.find('\0') != std::string_view::npos) return nullptr;
    const auto found = by_key_.find(key_of(path));
    return found == by_key_.end() ? nullptr : &found->second;
}

Znode& Znodes::edit(std::string_view path) {
    const auto found = by_key_.find(key_of(path));
    CHECK(found != by_key_.end(), "{}", path);
    return found->second;
}

void Znodes::put(std::string_view path, Znode znode) {
    bytes_ += bytes_of(path, znode);
    if (znode.kind == ZnodeKind::ephemeral) ephemerals_.emplace(znode.owner, path);
    if (znode.kind > ZnodeKind::ephemeral) perishable_.emplace(path);
    const bool is_new = by_key_.emplace(key_of(path), std::move(znode)).second;
    CHECK(is_new, "{}", path);
}

Znode Znodes::take(std::string_view path) {
    auto entry = by_key_.extract(key_of(path));
    CHECK(!entry.empty(), "{}", path);
    Znode& znode = entry.mapped();
    bytes_ -= bytes_of(path, znode);
    if (znode.kind == ZnodeKind::ephemeral) ephemerals_.erase({znode.owner, std::string(path)});
    if (znode.kind > ZnodeKind::ephemeral) perishable_.erase(std::string(path));
    return std::move(znode);
}

void Znodes::set_data(std::string_view path, Buffer data) {
    Znode& znode = edit(path);
    bytes_ += bytes_of(data) - bytes_of(znode.data);
    // An assignment could keep the memory of larger data.
    znode.data.swap(data);
}

void Znodes::set_acl(std::string_view path, std::vector<Acl> acl) {
    Znode& znode = edit(path);
    bytes_ += bytes_of(acl) - bytes_of(znode.acl);
    znode.acl = std::move(acl);
}

std::vector<std::string> Znodes::children_of(std::string_view path) const {
    const std::string prefix = std::string(without_root(path)) + '\0';
    std::vector<std::string> names;
    for (auto at = by_key_.lower_bound(prefix); at != by_key_.end(); ++at) {
        if (!at->first.starts_with(prefix)) break;
        names.push_back(at->first.substr(prefix.size()));
    }
    return names;
}

std::vector<std::string> Znodes::ephemerals_of(SessionId session) const {
    std::vector<std::string> paths;
    for (auto at = ephemerals_.lower_bound({session, ""}); at != ephemerals_.end(); ++at) {
        if (at->first != session) break;
        paths.push_back(at->second);
    }
    return paths;
}

void Znodes::for_each_below(std::string_view path, Visit visit) const {
    std::string found;
    for (const char separator : {'\0', '/'}) {
        const std::string prefix = std::string(without_root(path)) + separator;
        for (auto at = by_key_.lower_bound(prefix); at != by_key_.end(); ++at) {
            if (!at->first.starts_with(prefix)) break;
            found = at->first;
            found[found.find('\0')] = '/';
            visit(found, at->second);
        }
    }
}

}  // namespace glasslog::zookeeper

#include "core/zookeeper/tree/acl.hpp"

#include "core/base/text/parse.hpp"
#include "core/zookeeper/tree/znodes.hpp"

#include <algorithm>

namespace glasslog::zookeeper {
namespace {

// A multi can search or copy a list 50,000 times, on every server.
constexpr std::int64_t acl_bytes_max = 8 << 10;

// "10.1.2.3", or "10.0.0.0/8".
struct Network {
    std::uint32_t address = 0;
    std::uint32_t mask = UINT32_MAX;
};

std::optional<Network> parse_network(std::string_view text) {
    Network network;
    if (const std::size_t slash = text.find('/'); slash != std::string_view::npos) {
        const auto bits = parse_digits<std::uint8_t>(text.substr(slash + 1));
        if (!bits || *bits > 32) return std::nullopt;
        network.mask = *bits == 0 ? 0 : UINT32_MAX << (32 - *bits);
        text = text.substr(0, slash);
    }
    for (int index = 0; index < 4; ++index) {
        const std::size_t end = index < 3 ? text.find('.') : text.size();
        const auto part = parse_digits<std::uint8_t>(text.substr(0, end));
        if (!part || end == std::string_view::npos) return std::nullopt;
        network.address = network.address << 8 | *part;
        text.remove_prefix(std::min(end + 1, text.size()));
    }
    return network;
}

bool is_valid_in_acl(const Identity& identity) {
    const auto& [scheme, id] = identity;
    if (scheme == "world") return id == "anyone";
    if (scheme == "digest") return std::ranges::count(id, ':') == 1 && !id.ends_with(':');
    if (scheme == "ip") return parse_network(id).has_value();
    return (scheme == "sasl" || scheme == "x509") && !id.empty();
}

// The scheme "auth" in a new ACL stands for those identities of the caller for which this is true.
// Every connection has an address, so if that counted, a client that forgot to log in would get a
// znode that is open to its whole host, instead of an error. The test
// `AnAddressIsNoLoginForTheSchemeAuth` checks it.
bool is_authenticated(const Identity& identity) {
    return identity.scheme != "ip" && identity.scheme != super_scheme;
}

bool matches(const Identity& entry, const Identity& caller) {
    if (entry.scheme != caller.scheme) return false;
    if (entry.scheme != "ip") return entry.id == caller.id;
    const auto network = parse_network(entry.id);
    const auto host = parse_network(caller.id);
    return network && host && ((network->address ^ host->address) & network->mask) == 0;
}

}  // namespace

Expected<std::vector<Acl>, Error> stored_acl(const std::optional<std::vector<Acl>>& requested,
                                             std::span<const Identity> caller) {
    const Unexpected invalid{Error::invalid_acl};
    if (!requested || requested->empty() || bytes_of(*requested) > acl_bytes_max) return invalid;
    std::vector<Acl> stored;
    if (*requested == open_acl()) return stored;
    const auto add = [&](Acl entry) {
        if (std::ranges::find(stored, entry) == stored.end()) stored.push_back(std::move(entry));
    };
    for (const Acl& entry : *requested) {
        if (entry.identity.scheme != "auth") {
            if (!is_valid_in_acl(entry.identity)) return invalid;
            add(entry);
            continue;
        }
        if (std::ranges::none_of(caller, is_authenticated)) return invalid;
        for (const Identity& identity : caller) {
            if (is_authenticated(identity)) add({entry.permissions, identity});
        }
        if (bytes_of(stored) > acl_bytes_max) return invalid;
    }
    if (bytes_of(stored) > acl_bytes_max) return invalid;
    if (stored == open_acl()) stored.clear();
    return stored;
}

bool permits(std::span<const Acl> stored, Permission wanted, std::span<const Identity> caller) {
    const auto is_super = [](const Identity& one) { return one.scheme == super_scheme; };
    if (stored.empty() || std::ranges::any_of(caller, is_super)) return true;
    return std::ranges::any_of(stored, [&](const Acl& entry) {
        if ((entry.permissions & static_cast<std::int32_t>(wanted)) == 0) return false;
        const auto is_meant = [&](const Identity& one) { return matches(entry.identity, one); };
        return entry.identity.scheme == "world" || std::ranges::any_of(caller, is_meant);
    });
}

// A digest is the unsalted hash of a password. A client that may only read the znode could guess
// the password offline and gain its owner's rights, so only an administrator sees the hash
// (CVE-2019-0201). The test `OnlyAnAdministratorSeesTheDigestsOfAnAcl` checks it.
std::vector<Acl> visible_acl(const std::vector<Acl>& stored, std::span<const Identity> caller) {
    std::vector<Acl> acl = stored.empty() ? open_acl() : stored;
    if (permits(stored, Permission::admin, caller)) return acl;
    for (Acl& entry : acl) {
        std::string& id = entry.identity.id;
        if (entry.identity.scheme == "digest") id = id.substr(0, id.rfind(':')).append(":x");
    }
    return acl;
}

}  // namespace glasslog::zookeeper

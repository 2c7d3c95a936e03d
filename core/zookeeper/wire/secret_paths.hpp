#pragma once

// The znodes in which Kafka keeps secrets: the SCRAM keys of users, the passwords among the
// settings of brokers, and delegation tokens.

#include <string_view>

namespace glasslog::zookeeper {

// Also true for the folders themselves, and below any chroot.
inline bool is_secret_path(std::string_view path) {
    for (const std::string_view folder :
         {"/config/users", "/config/brokers", "/delegation_token/tokens"}) {
        const std::size_t at = path.find(folder);
        if (at == path.npos) continue;
        const std::string_view rest = path.substr(at + folder.size());
        if (rest.empty() || rest.starts_with('/')) return true;
    }
    return false;
}

}  // namespace glasslog::zookeeper

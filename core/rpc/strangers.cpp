#include "core/rpc/strangers.hpp"

#include <algorithm>

namespace glasslog::rpc {

void Strangers::remove(const std::string& host, std::uint64_t number) {
    const auto found = by_host_.find(host);
    if (found == by_host_.end()) return;
    size_ -= found->second.erase(number);
    if (found->second.empty()) by_host_.erase(found);
}

std::uint64_t Strangers::next_to_close() const {
    const auto rank = [](const auto& host) {
        return std::pair(host.second.size(), UINT64_MAX - *host.second.begin());
    };
    return *std::ranges::max_element(by_host_, {}, rank)->second.begin();
}

}  // namespace glasslog::rpc

#include "core/zookeeper_mode/fenced_writes.hpp"

#include "core/zookeeper_mode/znodes.hpp"

#include <utility>

namespace glasslog::zookeeper::kafka {
namespace {

// This is far below ZooKeeper's limit, because the reply has a Stat for each part, and a chroot
// lengthens each path.
constexpr std::size_t packed_bytes_max = 256 << 10;

std::vector<Write> pack(std::vector<Write> writes) {
    std::vector<Write> packed;
    std::size_t last_bytes = 0;
    for (Write& write : writes) {
        std::size_t whole_bytes = 0;
        for (const Request& part : write.parts)
            whole_bytes += bytes_of(part);
        bool is_apart = packed.empty() || packed.back().is_optional || write.is_optional ||
                        last_bytes + whole_bytes > packed_bytes_max;
        for (Request& part : write.parts) {
            if (std::exchange(is_apart, false) || last_bytes + bytes_of(part) > packed_bytes_max) {
                packed.push_back({{}, write.is_optional});
                last_bytes = 0;
            }
            last_bytes += bytes_of(part);
            packed.back().parts.push_back(std::move(part));
        }
    }
    return packed;
}

// The first part of a multi is the check, unless the rule omits it.
WriteResult result_of(const Replies& replies,
                      const std::vector<bool>& are_optional,
                      WriteRule rule) {
    WriteResult result;
    for (std::size_t at = 0; at < replies.size(); ++at) {
        const Reply& reply = replies[at];
        const bool has_check = rule == WriteRule::fenced && !reply.parts.empty();
        if (has_check && reply.parts.front().error != Error::ok) return {WriteOutcome::fenced, {}};
        const Error error = reply.first_error();
        // A znode that cannot be removed must not stop the controller, either.
        const bool is_done = error == Error::node_exists || error == Error::no_node ||
                             error == Error::not_empty || error == Error::no_auth;
        if (error == Error::ok || (are_optional[at] && is_done)) continue;
        if (result.outcome == WriteOutcome::written) result = {WriteOutcome::failed, name(error)};
    }
    return result;
}

}  // namespace

void write_fenced(BrokerSession& session,
                  const Mandate& mandate,
                  WriteRule rule,
                  std::vector<Write> writes,
                  UniqueFunction<void(WriteResult)> done) {
    std::vector<Request> multis;
    std::vector<bool> are_optional;
    for (Write& write : pack(std::move(writes))) {
        if (rule == WriteRule::fenced) {
            // The check and the write are one transaction. Suppose that another broker is elected
            // while this one is paused, and takes C out of an ISR. This controller would wake up
            // and write its old decision, which makes C the leader. A check in a separate request
            // would not help, because the pause can come between the two. Every election changes
            // that version, so no write of an earlier controller passes. The property
            // `controller-exclusion` checks it.
            write.parts.insert(write.parts.begin(),
                               check(paths::controller_epoch, mandate.version));
        } else {
            for (Request& part : write.parts)
                part.version = any_version;
        }
        multis.push_back(multi(std::move(write.parts)));
        are_optional.push_back(write.is_optional);
    }
    session.send(
        std::move(multis),
        [rule, are_optional = std::move(are_optional), done = std::move(done)](
            const Replies& replies) mutable { done(result_of(replies, are_optional, rule)); });
}

}  // namespace glasslog::zookeeper::kafka

#pragma once

// Translates a command of the ensemble's log into a transaction of the committed history.

#include "core/zookeeper/tree/tree.hpp"
#include "core/zookeeper/wire/codec.hpp"
#include "sim/properties/zookeeper/tree_model.hpp"

namespace glasslog::sim::zk {

// `tree` has just applied the command. If the command has not taken a zxid, the result repeats an
// earlier one, and EnsembleChecks ignores it.
inline Transaction transaction_of(const zookeeper::Command& command,
                                  const zookeeper::Stamp& stamp,
                                  const zookeeper::TreeState& tree) {
    using zookeeper::CommandKind;
    Transaction transaction{tree.zxid, stamp.time, command.session, {}};
    if (command.kind == CommandKind::request) {
        auto request = zookeeper::decode_request(command.payload.view());
        if (request) transaction.request = std::move(*request);
    } else if (command.kind == CommandKind::expire_session) {
        transaction.request.op = OpCode::close_session;
    } else if (command.kind == CommandKind::remove_unused) {
        transaction.request = zookeeper::remove(std::string(as_text(command.payload.view())));
    } else if (command.kind == CommandKind::open_session) {
        transaction.request.op = OpCode::connect;
        for (const auto& [id, session] : tree.sessions) {
            if (session.attached_at == stamp.offset) transaction.session = id;
        }
    }
    return transaction;
}

// Walks the tree, because its index of ephemeral znodes may be what is wrong.
inline Ephemerals ephemerals_of(const zookeeper::TreeState& tree) {
    Ephemerals all;
    tree.znodes.for_each_below("/", [&all](std::string_view path, const zookeeper::Znode& znode) {
        if (znode.owner != zookeeper::no_session) all.emplace(path, znode.owner);
    });
    return all;
}

}  // namespace glasslog::sim::zk

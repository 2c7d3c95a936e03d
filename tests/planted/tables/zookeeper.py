"""Mutants in core/zookeeper/tree and member, for the properties of the direct simulation of ZooKeeper."""

MUTANTS = {
    "a request that is forwarded twice is applied twice": (
        "core/zookeeper/tree/tree.cpp",
        "command.sequence != found->second.next_sequence",
        "command.sequence > found->second.next_sequence"),
    "a write from the former connection of a session is applied": (
        "core/zookeeper/tree/tree.cpp",
        "found->second.attached_at != command.attached_at",
        "found->second.attached_at < command.attached_at"),
    "an unused znode is deleted although a client has used it again": (
        "core/zookeeper/tree/tree.cpp",
        "!is_unused(*znode, stamp.time)",
        "znode->child_count > 0"),
    "a snapshot omits the sequence number of a session": (
        "core/zookeeper/tree/snapshot.cpp",
        "io(session.attached_at, session.next_sequence);",
        "io(session.attached_at);"),
    "deleting a child keeps the pzxid of its parent": (
        "core/zookeeper/tree/transaction.cpp",
        "    parent.pzxid = context_.zxid;\n",
        ""),
    "a failed multi fires watches": (
        "core/zookeeper/tree/transaction.cpp",
        "    changes_.clear();\n",
        ""),
    "a read overtakes the writes of its connection": (
        "core/zookeeper/member/member.cpp",
        "!is_logged(header->op)) return !has_writes;",
        "!is_logged(header->op)) return true;"),
    "connections stay open while a server loads a snapshot": (
        "core/zookeeper/member/member.cpp",
        "    close_all();\n    tree_ = std::move(tree);",
        "    tree_ = std::move(tree);"),
    "the connection of an expired session stays open": (
        "core/zookeeper/member/member.cpp",
        "        close_connections_of(outcome.session, ConnectionId());\n",
        ""),
    "setWatches reports a change that the client has seen": (
        "core/zookeeper/member/watching.cpp",
        "znode->mzxid > seen",
        "znode->mzxid >= seen"),
    "the end of a session is rounded down to a tick": (
        "core/zookeeper/member/expiry.cpp",
        "(now + timeout).nanoseconds() / tick_.nanoseconds() + 1;",
        "(now + timeout).nanoseconds() / tick_.nanoseconds();"),
    "a server reports an active session only once": (
        "core/zookeeper/member/sessions.cpp",
        "        connection.is_active = false;\n",
        ""),
}

# The wire format, the replicated tree, and one server's connections and watches: values and machines, no I/O.
glasslog_library(glasslog_zookeeper
    SOURCES
        tree/acl.cpp tree/command.cpp tree/membership.cpp tree/quota.cpp tree/reads.cpp tree/snapshot.cpp
        tree/transaction.cpp tree/tree.cpp tree/znodes.cpp
        wire/codec.cpp wire/jute.cpp wire/messages.cpp wire/operations_table.cpp wire/path.cpp wire/types.cpp
        wire/watch_rules.cpp
    HEADERS rules.hpp
        tree/acl.hpp tree/command.hpp tree/membership.hpp tree/transaction.hpp tree/tree.hpp tree/znodes.hpp
        wire/codec.hpp wire/jute.hpp wire/messages.hpp wire/operations.hpp wire/path.hpp wire/types.hpp
        wire/watch_rules.hpp
    DEPENDS glasslog_base glasslog_protocol)

glasslog_library(glasslog_zookeeper_client
    SOURCES client/client.cpp
    HEADERS client/client.hpp client/message_tag.hpp
    DEPENDS glasslog_runtime glasslog_trace glasslog_rpc glasslog_zookeeper)

# The wire format, the replicated tree, and one server's connections and watches: values and machines, no I/O.
glasslog_library(glasslog_zookeeper
    SOURCES
        member/expiry.cpp member/member.cpp member/requests.cpp member/sessions.cpp member/watches.cpp
        member/watching.cpp
        tree/acl.cpp tree/command.cpp tree/membership.cpp tree/quota.cpp tree/reads.cpp tree/snapshot.cpp
        tree/transaction.cpp tree/tree.cpp tree/znodes.cpp
        wire/codec.cpp wire/jute.cpp wire/messages.cpp wire/operations_table.cpp wire/path.cpp wire/types.cpp
        wire/watch_rules.cpp
    HEADERS rules.hpp
        member/expiry.hpp member/member.hpp member/options.hpp member/state.hpp member/watches.hpp
        tree/acl.hpp tree/command.hpp tree/membership.hpp tree/transaction.hpp tree/tree.hpp tree/znodes.hpp
        wire/codec.hpp wire/jute.hpp wire/messages.hpp wire/operations.hpp wire/path.hpp wire/types.hpp
        wire/watch_rules.hpp
    DEPENDS glasslog_base glasslog_protocol)

glasslog_library(glasslog_zookeeper_client
    SOURCES client/client.cpp client/four_letter_query.cpp
    HEADERS client/client.hpp client/four_letter_query.hpp client/message_tag.hpp
    DEPENDS glasslog_runtime glasslog_trace glasslog_rpc glasslog_zookeeper)

# The driver of a Member: sockets, and the log of a Raft quorum.
glasslog_library(glasslog_zookeeper_server
    SOURCES server/client_links.cpp server/config.cpp server/forwarder.cpp server/four_letter_words.cpp
        server/quorum_port.cpp server/server.cpp server/voters.cpp
    HEADERS server/client_links.hpp server/config.hpp server/forwarder.hpp server/four_letter_words.hpp
        server/quorum_port.hpp server/server.hpp server/voters.hpp
    DEPENDS glasslog_storage glasslog_raft_driver glasslog_zookeeper_client)

add_subdirectory(kafka)

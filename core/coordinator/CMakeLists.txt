glasslog_library(glasslog_coordinator
    SOURCES group/assignment.cpp group/classic_rebalance.cpp group/classic_requests.cpp group/consumer_group.cpp
        group/consumer_heartbeat.cpp group/coordinator.cpp group/describe.cpp group/group.cpp group/invariants.cpp
        group/log_format.cpp group/migration.cpp group/offsets.cpp group/stored_group.cpp group/subscriptions.cpp
    HEADERS options.hpp record_bytes.hpp requests.hpp rules.hpp group/assignment.hpp group/coordinator.hpp group/deadlines.hpp group/group.hpp
        group/log_format.hpp group/step.hpp group/stored_group.hpp group/subscriptions.hpp
    DEPENDS glasslog_base glasslog_protocol glasslog_log glasslog_metadata)
glasslog_library(glasslog_transaction
    SOURCES transaction/coordinator.cpp transaction/invariants.cpp transaction/log_format.cpp transaction/step.cpp
    HEADERS transaction/coordinator.hpp transaction/log_format.hpp transaction/options.hpp transaction/requests.hpp
        transaction/step.hpp transaction/transaction.hpp
    DEPENDS glasslog_base glasslog_protocol glasslog_metadata glasslog_coordinator)
glasslog_library(glasslog_coordinator_driver
    SOURCES broker_channel.cpp group_shard.cpp service.cpp transaction_topic.cpp
        log_loader.cpp marker_sender.cpp transaction_service.cpp transaction_shard.cpp
    HEADERS broker_channel.hpp group_shard.hpp service.hpp transaction_topic.hpp
        log_loader.hpp marker_sender.hpp transaction_service.hpp transaction_shard.hpp
    DEPENDS glasslog_base glasslog_runtime glasslog_protocol glasslog_trace glasslog_rpc glasslog_shard glasslog_replication_driver
        glasslog_coordinator glasslog_transaction)

# g++ 12 at -O2 reports an uninitialised value in an empty std::optional that is moved: a tombstone.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    target_compile_options(glasslog_coordinator PRIVATE -Wno-maybe-uninitialized)
    target_compile_options(glasslog_coordinator_driver PRIVATE -Wno-maybe-uninitialized)
    target_compile_options(glasslog_transaction PRIVATE -Wno-maybe-uninitialized)
endif()

glasslog_library(glasslog_coordinator
    SOURCES group/coordinator.cpp group/describe.cpp group/group.cpp group/invariants.cpp group/log_format.cpp
        group/offsets.cpp group/stored_group.cpp
        group/classic/classic_rebalance.cpp group/classic/classic_requests.cpp
        group/consumer/assignment.cpp group/consumer/consumer_group.cpp group/consumer/consumer_heartbeat.cpp
        group/consumer/migration.cpp group/consumer/subscriptions.cpp
        group/share/share_group.cpp group/share/share_topics.cpp
        group/streams/streams_group.cpp group/streams/streams_heartbeat.cpp
        group/streams/streams_reports.cpp group/streams/tasks.cpp group/streams/topology.cpp
    HEADERS record_bytes.hpp
        group/coordinator.hpp group/deadlines.hpp group/group.hpp group/log_format.hpp group/options.hpp
        group/requests.hpp group/rules.hpp group/step.hpp group/stored_group.hpp
        group/consumer/assignment.hpp group/consumer/subscriptions.hpp
        group/group_settings.hpp group/streams/tasks.hpp group/streams/topology.hpp
    DEPENDS glasslog_base glasslog_protocol glasslog_log glasslog_metadata)
glasslog_library(glasslog_transaction
    SOURCES transaction/coordinator.cpp transaction/invariants.cpp transaction/log_format.cpp transaction/step.cpp
    HEADERS transaction/coordinator.hpp transaction/log_format.hpp transaction/options.hpp transaction/requests.hpp
        transaction/step.hpp transaction/transaction.hpp
    DEPENDS glasslog_base glasslog_protocol glasslog_metadata glasslog_coordinator)
glasslog_library(glasslog_coordinator_driver
    SOURCES log_loader.cpp
        group_driver/group_shard.cpp group_driver/service.cpp
        transaction_driver/marker_sender.cpp
        transaction_driver/transaction_service.cpp transaction_driver/transaction_shard.cpp
        transaction_driver/transaction_topic.cpp
    HEADERS hosts.hpp log_loader.hpp
        group_driver/group_shard.hpp group_driver/service.hpp
        transaction_driver/marker_sender.hpp
        transaction_driver/transaction_service.hpp transaction_driver/transaction_shard.hpp
        transaction_driver/transaction_topic.hpp
    DEPENDS glasslog_base glasslog_runtime glasslog_protocol glasslog_trace glasslog_rpc glasslog_shard glasslog_replication_driver
        glasslog_coordinator glasslog_transaction)
glasslog_library(glasslog_share
    SOURCES share/dead_letters.cpp share/log_read.cpp share/progress.cpp share/share_partition.cpp
        share/state_coordinator.cpp
    HEADERS share/dead_letters.hpp share/log_read.hpp share/offset_ranges.hpp share/progress.hpp
        share/share_partition.hpp share/state_coordinator.hpp
    DEPENDS glasslog_base glasslog_protocol glasslog_log glasslog_metadata glasslog_coordinator)
glasslog_library(glasslog_share_driver
    SOURCES share_driver/letter_writer.cpp share_driver/share_leader.cpp share_driver/share_leaders.cpp
        share_driver/state_channel.cpp share_driver/state_service.cpp
    HEADERS share_driver/letter_writer.hpp share_driver/share_leader.hpp share_driver/share_leaders.hpp
        share_driver/state_channel.hpp share_driver/state_service.hpp
    DEPENDS glasslog_share glasslog_coordinator_driver)

# g++ 12 at -O2 reports an uninitialised value in an empty std::optional that is moved: a tombstone.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    target_compile_options(glasslog_coordinator PRIVATE -Wno-maybe-uninitialized)
    target_compile_options(glasslog_coordinator_driver PRIVATE -Wno-maybe-uninitialized)
    target_compile_options(glasslog_share PRIVATE -Wno-maybe-uninitialized)
    target_compile_options(glasslog_share_driver PRIVATE -Wno-maybe-uninitialized)
    target_compile_options(glasslog_transaction PRIVATE -Wno-maybe-uninitialized)
endif()

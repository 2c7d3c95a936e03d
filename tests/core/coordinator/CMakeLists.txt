glasslog_test(coordinator_test LABEL fast
    SOURCES group/consumer/assignment_test.cpp group/classic_test.cpp group/consumer_test.cpp group/group_lab.cpp
        group/log_format_test.cpp group/offsets_test.cpp group/pending_offsets_test.cpp group/property_test.cpp
        group/share/share_group_test.cpp group/streams/streams_group_test.cpp
    DEPENDS glasslog_coordinator rapidcheck)
set_target_properties(coordinator_test PROPERTIES UNITY_BUILD_BATCH_SIZE 10)

glasslog_test(share_test LABEL fast
    SOURCES share/dead_letters_test.cpp share/log_read_test.cpp share/share_partition_test.cpp
        share/state_coordinator_test.cpp
    DEPENDS glasslog_share rapidcheck)

glasslog_test(log_loader_test LABEL fast
    SOURCES log_loader_test.cpp ../replication/replica_lab.cpp
    DEPENDS glasslog_coordinator_driver glasslog_sim)

glasslog_test(transaction_test LABEL fast
    SOURCES transaction/coordinator_test.cpp transaction/log_format_test.cpp transaction/property_test.cpp
        transaction/transaction_lab.cpp
    DEPENDS glasslog_transaction)

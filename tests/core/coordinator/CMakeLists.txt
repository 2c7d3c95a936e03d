glasslog_test(coordinator_test LABEL fast
    SOURCES group/machine/assignment_test.cpp group/machine/classic_test.cpp group/machine/consumer_test.cpp group/machine/group_lab.cpp
        group/machine/log_format_test.cpp group/machine/offsets_test.cpp group/machine/pending_offsets_test.cpp group/machine/property_test.cpp
        group/machine/share_group_test.cpp group/machine/streams_group_test.cpp group/machine/damaged_log_test.cpp
    DEPENDS core_coordinator rapidcheck)
set_target_properties(coordinator_test PROPERTIES UNITY_BUILD_BATCH_SIZE 11)

glasslog_test(share_test LABEL fast
    SOURCES share/machine/dead_letters_test.cpp share/machine/log_read_test.cpp share/machine/share_partition_test.cpp
        share/machine/state_check_test.cpp share/machine/state_coordinator_test.cpp
    DEPENDS core_coordinator rapidcheck)

glasslog_test(log_loader_test LABEL fast
    SOURCES host_test.cpp log_loader_test.cpp ../replication/replica_lab.cpp
    DEPENDS core_coordinator sim_world)

glasslog_test(transaction_test LABEL fast
    SOURCES transaction/machine/coordinator_test.cpp transaction/machine/log_format_test.cpp transaction/machine/property_test.cpp
        transaction/machine/transaction_lab.cpp
    DEPENDS core_coordinator)

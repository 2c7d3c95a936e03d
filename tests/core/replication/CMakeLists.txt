glasslog_test(partition_test LABEL fast
    SOURCES partition_oracle_test.cpp partition_script.cpp partition/partition_test.cpp fetch/aborted_in_response_test.cpp
        partition/producer_admission_test.cpp
    DEPENDS core_replication rapidcheck)
glasslog_test(replica_manager_test LABEL fast
    SOURCES replica_lab.cpp replica_manager_test.cpp replica_test.cpp maintenance/retention_clock_test.cpp
        maintenance/log_cleaner_test.cpp shard_log_test.cpp fetch/throttle_test.cpp fetch/fetched_batches_test.cpp
        turns_test.cpp replica_restart_test.cpp
        directories/directory_set_test.cpp maintenance/directory_host_test.cpp
    DEPENDS core_replication sim_world)
glasslog_test(partition_cost_test LABEL fast
    SOURCES partition_cost_test.cpp ${PROJECT_SOURCE_DIR}/tests/support/allocations.cpp
    DEPENDS core_replication)
glasslog_test(growth_test LABEL fast
    SOURCES growth_test.cpp replica_lab.cpp ${PROJECT_SOURCE_DIR}/tests/support/allocations.cpp
    DEPENDS core_replication sim_world)
glasslog_test(tiered_test LABEL fast SOURCES tiered/remote_log_test.cpp tiered/remote_scan_test.cpp
    DEPENDS core_replication sim_world)

glasslog_test(direct_test LABEL fast
    SOURCES raft/commands_test.cpp raft/exhibits_test.cpp raft/runs_test.cpp raft/script_test.cpp raft/properties_test.cpp
    DEPENDS sim_direct rapidcheck)
glasslog_test(partitions_test LABEL fast
    SOURCES partitions/partition_exhibits_test.cpp partitions/partition_runs_test.cpp partitions/partition_script_test.cpp
    DEPENDS sim_direct)
glasslog_test(ensemble_world_test LABEL fast
    SOURCES zookeeper/ensemble_checks_test.cpp zookeeper/ensemble_exhibits_test.cpp zookeeper/ensemble_runs_test.cpp
    DEPENDS sim_direct)

glasslog_test(direct_test LABEL fast
    SOURCES exhibits_test.cpp explorer_test.cpp script_test.cpp raft/commands_test.cpp raft/runs_test.cpp raft/properties_test.cpp
        zookeeper/ensemble_checks_test.cpp
    DEPENDS sim_direct rapidcheck)

glasslog_test(coordinator_test LABEL fast
    SOURCES group/assignment_test.cpp group/classic_test.cpp group/consumer_test.cpp group/group_lab.cpp
        group/log_format_test.cpp group/offsets_test.cpp group/property_test.cpp
    DEPENDS glasslog_coordinator rapidcheck)
set_target_properties(coordinator_test PROPERTIES UNITY_BUILD_BATCH_SIZE 8)

glasslog_test(cli_transcript_test LABEL fast TIMEOUT 300 SOURCES transcript_test.cpp DEPENDS fmt::fmt)
target_compile_definitions(cli_transcript_test PRIVATE GLASSLOG_PROGRAM="$<TARGET_FILE:glasslog>")
add_dependencies(cli_transcript_test glasslog)
glasslog_test(cli_group_test LABEL fast SOURCES admin/group/report_test.cpp client/perf/latencies_test.cpp DEPENDS cli_node cli_client cli_up)
glasslog_test(backup_cut_test LABEL fast SOURCES client/backup/cut_test.cpp DEPENDS cli_client)
glasslog_test(produce_cost_test LABEL fast
    SOURCES produce_cost_test.cpp ${PROJECT_SOURCE_DIR}/tests/support/allocations.cpp
    DEPENDS core_broker core_os)
glasslog_test(log_rate_limit_test LABEL fast SOURCES node/broker/log_rate_limit_test.cpp DEPENDS core_base)
glasslog_test(redacted_properties_test LABEL fast SOURCES node/broker/redacted_properties_test.cpp DEPENDS core_config)
glasslog_test(cli_operations_test LABEL fast
    SOURCES node/broker/log_line_test.cpp node/doctor/checks_test.cpp ../core/os/reactor/reactor_caller_test.cpp
        common/name_rules_test.cpp
    DEPENDS cli_node cli_client cli_up)
glasslog_test(cli_up_test LABEL fast SOURCES up/plan_test.cpp up/status/status_test.cpp DEPENDS cli_node cli_client cli_up)
add_executable(fake_node fake_node.cpp ${PROJECT_SOURCE_DIR}/tests/core/client/fake_controller.cpp)
add_dependencies(system_test_programs glasslog fake_node)
target_include_directories(fake_node PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(fake_node PRIVATE core_broker core_os glasslog_warnings)
glasslog_test(stored_voters_test LABEL fast
    SOURCES node/broker/stored_voters_test.cpp
    DEPENDS cli_node)
glasslog_test(storage_config_test LABEL fast
    SOURCES node/storage/config_test.cpp
    DEPENDS cli_node)
glasslog_test(campaign_test LABEL fast
    SOURCES sim/campaign_test.cpp
    DEPENDS cli_sim)
glasslog_test(cli_replicas_test LABEL fast SEPARATE
    SOURCES admin/replicas/assignment_test.cpp admin/replicas/election_report_test.cpp admin/replicas/selection_test.cpp admin/topic/describe_text_test.cpp
    DEPENDS cli_node cli_client cli_up)

glasslog_test(live_test LABEL gui
    SOURCES debug_layout_test.cpp interpreter_test.cpp live_cluster_test.cpp ../sources/client_roster_test.cpp
    DEPENDS gui_window_live Qt6::Test)
add_executable(cluster_holder cluster_holder.cpp)
target_include_directories(cluster_holder PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(cluster_holder PRIVATE gui_window_live glasslog_warnings)
target_compile_definitions(live_test PRIVATE GLASSLOG_BINARY="$<TARGET_FILE:glasslog>"
    GLASSLOG_CLUSTER_HOLDER="$<TARGET_FILE:cluster_holder>")
add_dependencies(live_test glasslog cluster_holder)
set_tests_properties(live_test PROPERTIES ENVIRONMENT "QT_QPA_PLATFORM=offscreen")

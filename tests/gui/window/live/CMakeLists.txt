glasslog_test(live_test LABEL gui
    SOURCES debug_layout_test.cpp live_cluster_test.cpp
    DEPENDS gui_window_live Qt6::Test)
target_compile_definitions(live_test PRIVATE GLASSLOG_BINARY="$<TARGET_FILE:glasslog>")
add_dependencies(live_test glasslog)
set_tests_properties(live_test PROPERTIES ENVIRONMENT "QT_QPA_PLATFORM=offscreen")

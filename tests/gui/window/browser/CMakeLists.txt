glasslog_test(browser_test LABEL gui
    SOURCES cluster_browser_test.cpp sampling_test.cpp
    DEPENDS gui_window)
target_compile_definitions(browser_test PRIVATE GLASSLOG_BINARY="$<TARGET_FILE:glasslog>")
add_dependencies(browser_test glasslog)
set_tests_properties(browser_test PROPERTIES ENVIRONMENT "QT_QPA_PLATFORM=offscreen")

glasslog_test(shell_test LABEL gui SOURCES repaint_test.cpp shell_test.cpp talk_test.cpp DEPENDS gui_window_shell Qt6::Test)
target_compile_definitions(shell_test PRIVATE GLASSLOG_BINARY="$<TARGET_FILE:glasslog>")
add_dependencies(shell_test glasslog)
set_tests_properties(shell_test PROPERTIES ENVIRONMENT "QT_QPA_PLATFORM=offscreen")

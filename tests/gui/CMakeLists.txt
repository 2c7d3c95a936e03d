if(NOT TARGET glasslog_window)
    return()
endif()
glasslog_test(gui_test LABEL gui SEPARATE
    SOURCES attach_test.cpp lessons_test.cpp merged_test.cpp model_test.cpp quorum_test.cpp replicated_test.cpp scene_test.cpp window_test.cpp
    DEPENDS glasslog_window)
target_compile_definitions(gui_test PRIVATE GLASSLOG_BINARY="$<TARGET_FILE:glasslog>"
    GLASSLOG_GUI_BINARY="$<TARGET_FILE:glasslog-gui>")
add_dependencies(gui_test glasslog glasslog-gui)
set_tests_properties(gui_test PROPERTIES ENVIRONMENT "QT_QPA_PLATFORM=offscreen")
add_subdirectory(browser)

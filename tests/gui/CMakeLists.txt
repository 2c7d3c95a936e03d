if(NOT TARGET gui_window)
    return()
endif()
find_package(Qt6 REQUIRED COMPONENTS Test)
glasslog_test(gui_test LABEL gui
    SOURCES scene/lesson_layout_test.cpp scene/map_and_lanes_test.cpp scene/drawing/palette_test.cpp scene/quorum_layout_test.cpp
        scene/logs/record_rows_test.cpp scene/logs/replicated_log_layout_test.cpp model/model_test.cpp
        model/text/loss_test.cpp
        scene/zookeeper/failover_layout_test.cpp scene/zookeeper/zookeeper_layout_test.cpp
        session/attach_test.cpp session/ensemble_test.cpp session/merged_test.cpp session/session_test.cpp
        window/export_test.cpp window/lessons_test.cpp window/window_test.cpp
        classroom/classroom_test.cpp classroom/room_test.cpp
    DEPENDS gui_window Qt6::Test)
target_compile_options(gui_test PRIVATE -O0)  # compiles in half the time
target_compile_definitions(gui_test PRIVATE GLASSLOG_BINARY="$<TARGET_FILE:glasslog>"
    GLASSLOG_GUI_BINARY="$<TARGET_FILE:glasslog-gui>")
add_dependencies(gui_test glasslog glasslog-gui)
set_tests_properties(gui_test PROPERTIES ENVIRONMENT "QT_QPA_PLATFORM=offscreen" COST 100)

add_subdirectory(course)
add_subdirectory(page)
add_subdirectory(space_time)
add_subdirectory(stage_layout)
add_subdirectory(stage/details)
add_subdirectory(stage/pace)
add_subdirectory(window/browser)
add_subdirectory(window/live)
add_subdirectory(window/shell)
add_subdirectory(app)
add_subdirectory(workshop)

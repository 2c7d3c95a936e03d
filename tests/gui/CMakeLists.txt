if(NOT TARGET gui_window)
    return()
endif()
find_package(Qt6 REQUIRED COMPONENTS Test)
add_subdirectory(page)

glasslog_test(stage_test LABEL gui FOLDERS stage stage_layout DEPENDS gui_workshop gui_window_paint)
glasslog_test(app_test LABEL gui SIMULATES FOLDERS app course DEPENDS gui_app)
glasslog_test(workshop_test LABEL gui TIMEOUT 3600 FOLDERS workshop SOURCES stage_layout/shown_stage.cpp
    DEPENDS gui_workshop)

glasslog_test_program(cluster_holder SOURCES window/live/cluster_holder.cpp DEPENDS gui_window_live)
glasslog_test(shell_test LABEL gui FOLDERS window/shell window/sources SOURCES window/live/interpreter_test.cpp
    DEPENDS gui_window_shell Qt6::Test)
glasslog_test(live_test LABEL live FOLDERS window/live DEPENDS gui_window_live Qt6::Test)
target_compile_definitions(live_test PRIVATE GLASSLOG_CLUSTER_HOLDER="$<TARGET_FILE:cluster_holder>")
add_dependencies(live_test cluster_holder)
glasslog_test(browser_test LABEL live FOLDERS window/browser DEPENDS gui_window)
glasslog_test(gui_test LABEL gui SIMULATES FOLDERS . DEPENDS gui_window sim_run Qt6::Test)
target_compile_definitions(gui_test PRIVATE GLASSLOG_GUI_BINARY="$<TARGET_FILE:glasslog-gui>")
add_dependencies(gui_test glasslog-gui)

foreach(program browser_test gui_test live_test player_test shell_test)
    target_compile_definitions(${program} PRIVATE GLASSLOG_BINARY="$<TARGET_FILE:glasslog>")
    add_dependencies(${program} glasslog)
endforeach()
set_tests_properties(browser_test gui_test live_test shell_test stage_test PROPERTIES ENVIRONMENT QT_QPA_PLATFORM=offscreen)
set_tests_properties(gui_test live_test PROPERTIES COST 100)
glasslog_link_optimized_first(workshop_test)
# The build with sanitizers has no window. With these options, glibc overwrites all freed memory, so
# a use after free crashes.
set_tests_properties(workshop_test PROPERTIES
    ENVIRONMENT "GLIBC_TUNABLES=glibc.malloc.perturb=165:glibc.malloc.tcache_count=0")

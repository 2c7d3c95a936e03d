glasslog_test(space_time_test LABEL gui
    SOURCES elections_test.cpp space_time_layout_test.cpp
    DEPENDS gui_session sim_run)

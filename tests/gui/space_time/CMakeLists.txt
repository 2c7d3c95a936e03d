glasslog_test(space_time_test LABEL gui
    SOURCES elections_test.cpp space_time_layout_test.cpp
    DEPENDS gui_session gui_window_paint sim_run)
set_tests_properties(space_time_test PROPERTIES ENVIRONMENT "QT_QPA_PLATFORM=offscreen")

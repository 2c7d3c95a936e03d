glasslog_test(pace_test LABEL gui
    SOURCES director_test.cpp simulated_pace_test.cpp
    DEPENDS gui_stage sim_run)

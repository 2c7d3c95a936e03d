glasslog_test(stage_layout_test LABEL gui
    SOURCES controls_test.cpp fit_test.cpp marks_test.cpp models.cpp pictures_test.cpp shown_stage.cpp
            story_test.cpp
    DEPENDS gui_stage gui_window_paint)
set_tests_properties(stage_layout_test PROPERTIES ENVIRONMENT "QT_QPA_PLATFORM=offscreen")

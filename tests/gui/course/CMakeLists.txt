glasslog_test(course_test LABEL gui SOURCES course_test.cpp language_test.cpp rules_test.cpp DEPENDS gui_app)

glasslog_test(app_test LABEL gui SOURCES app_test.cpp document_test.cpp lesson_test.cpp DEPENDS gui_app)

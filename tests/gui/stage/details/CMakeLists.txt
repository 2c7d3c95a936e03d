file(GLOB sources CONFIGURE_DEPENDS *_test.cpp)
glasslog_test(details_test LABEL gui SOURCES ${sources} DEPENDS gui_workshop)

glasslog_test(workshop_test LABEL gui
    SOURCES bench.cpp gestures_test.cpp history_test.cpp pace_test.cpp text_test.cpp
    DEPENDS gui_workshop)

glasslog_test(workshop_property_test LABEL gui TIMEOUT 3600
    SOURCES bench.cpp random_gestures.cpp property_test.cpp ../stage_layout/shown_stage.cpp
    DEPENDS gui_workshop)

# The build with sanitizers has no window. With these options, glibc overwrites all freed memory, so
# a use after free crashes.
set_tests_properties(workshop_property_test PROPERTIES
    ENVIRONMENT "GLIBC_TUNABLES=glibc.malloc.perturb=165:glibc.malloc.tcache_count=0")

# The suite, as objects, so that every test in it is registered in each program that links it. A
# program defines glasslog::conformance::make_world().
add_library(glasslog_conformance OBJECT
    disk_test.cpp executor_test.cpp flow_test.cpp mailbox_test.cpp streams.cpp transport_test.cpp world.cpp)
target_include_directories(glasslog_conformance PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(glasslog_conformance PUBLIC core_runtime GTest::gmock PRIVATE glasslog_warnings)

glasslog_test(conformance_os_test LABEL fast SOURCES os_world.cpp
    DEPENDS glasslog_conformance core_os)

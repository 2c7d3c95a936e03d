include(${PROJECT_SOURCE_DIR}/cmake/tests.cmake)
set(allocations ${CMAKE_CURRENT_SOURCE_DIR}/support/allocations.cpp)  # replaces operator new

# One suite for the real and the simulated runtime. It consists of objects, so that its tests are registered in each
# program that links it. That program defines glasslog::conformance::make_world().
file(GLOB suite CONFIGURE_DEPENDS conformance/*.cpp)
list(FILTER suite EXCLUDE REGEX "/os_world.cpp$")
add_library(glasslog_conformance OBJECT ${suite})
glasslog_compile_as_test(glasslog_conformance)
target_link_libraries(glasslog_conformance PUBLIC core_runtime GTest::gmock)

foreach(folder core sim cli gui scenarios)
    add_subdirectory(${folder})
endforeach()
glasslog_test(tidy_test LABEL fast FOLDERS tidy DEPENDS fmt::fmt)

glasslog_test_program(digest SOURCES digest/digest.cpp digest/with_clients.cpp DEPENDS sim_run sim_direct core_os)
# Writes the snapshot that a test of the storage passes to Kafka's dump tool.
glasslog_test_program(snapshot_sample SOURCES system/snapshot_sample.cpp DEPENDS core_metadata core_raft core_os)
# metadata_test is a command of docs/tutorials/first-property.md.
foreach(program glasslog glasslog-gui glasslog-serde determinism_test digest fake_node leaky metadata_test snapshot_sample)
    if(TARGET ${program})
        add_dependencies(system_test_programs ${program})
    endif()
endforeach()

# A test that no program contains cannot fail.
if(GLASSLOG_GUI AND GLASSLOG_SERDE)
    file(GLOB_RECURSE forgotten CONFIGURE_DEPENDS *_test.cpp)
    get_property(taken GLOBAL PROPERTY taken_test_sources)
    list(REMOVE_ITEM forgotten ${taken} ${suite})
    if(forgotten)
        message(FATAL_ERROR "No test program has ${forgotten}. Name its folder in a glasslog_test().")
    endif()
endif()

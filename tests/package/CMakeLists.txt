# bare_system.sh needs root and a package, so it is no test of ctest: docs/install.md.
if(NOT TARGET glasslog)
    return()
endif()
add_test(NAME package_session
    COMMAND bash ${CMAKE_CURRENT_SOURCE_DIR}/session.sh ${CMAKE_COMMAND} ${PROJECT_BINARY_DIR})
set_tests_properties(package_session PROPERTIES LABELS interop TIMEOUT 120)

# A system test of tests/system/cluster runs it.
add_executable(digest digest.cpp with_clients.cpp)
add_dependencies(system_test_programs digest)
target_link_libraries(digest PRIVATE sim_run sim_direct core_os glasslog_warnings)

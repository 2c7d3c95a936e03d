# A system test of tests/system/cluster runs it.
add_executable(digest digest.cpp with_clients.cpp)
add_dependencies(release_tests digest)
target_link_libraries(digest PRIVATE glasslog_scenario glasslog_partitions glasslog_os glasslog_warnings)

# Writes the snapshot that a test of the storage passes to Kafka's dump tool.
add_executable(snapshot_sample snapshot_sample.cpp)
add_dependencies(release_tests snapshot_sample)
target_include_directories(snapshot_sample PRIVATE ${PROJECT_SOURCE_DIR})
target_compile_definitions(snapshot_sample PRIVATE GLASSLOG_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
target_link_libraries(snapshot_sample PRIVATE core_metadata core_raft core_os fmt::fmt glasslog_warnings)

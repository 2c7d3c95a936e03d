# libFuzzer programs (preset fuzz, ./run fuzz). glasslog_fuzz(name DEPENDS …) builds name.cpp.
function(glasslog_fuzz name)
    cmake_parse_arguments(ARG "" "" "DEPENDS" ${ARGN})
    add_executable(${name} ${name}.cpp ${PROJECT_SOURCE_DIR}/tests/support/allocations.cpp)
    target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR})
    target_link_options(${name} PRIVATE -fsanitize=fuzzer)
    target_link_libraries(${name} PRIVATE ${ARG_DEPENDS} glasslog_warnings)
endfunction()

glasslog_fuzz(fuzz_frame DEPENDS glasslog_protocol glasslog_rpc)
glasslog_fuzz(fuzz_groups DEPENDS glasslog_coordinator)
target_sources(fuzz_groups PRIVATE ${PROJECT_SOURCE_DIR}/tests/core/coordinator/group/group_lab.cpp)
glasslog_fuzz(fuzz_record_batch DEPENDS glasslog_protocol)
glasslog_fuzz(fuzz_storage DEPENDS glasslog_storage)

add_custom_target(fuzzers DEPENDS fuzz_frame fuzz_groups fuzz_record_batch fuzz_storage)

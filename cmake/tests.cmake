# What the system tests run.
add_custom_target(system_test_programs)
# What `./run test` builds: all but the programs with the label `live`, which wait for real clusters.
add_custom_target(quick_tests)
add_dependencies(quick_tests system_test_programs)
# What `./run test --full` builds, and what it also builds with sanitizers.
add_custom_target(full_tests)
add_dependencies(full_tests quick_tests)
add_custom_target(sanitized_tests)
# tests/changed.py reads the name, the sources and the libraries of each test program from here.
file(WRITE ${PROJECT_BINARY_DIR}/tests.tsv "")

glasslog_precompile(test_headers <filesystem> <fstream> <gmock/gmock.h> <gtest/gtest.h> <rapidcheck/gtest.h>
    <core/broker/broker.hpp> <core/metadata/driver/service.hpp> <core/protocol/api_list.hpp>
    <core/protocol/controller_api_list.hpp> <core/timeline/snapshot/snapshot.hpp> <sim/world/world.hpp> <cmake/large_variants.hpp>)
target_compile_options(test_headers PRIVATE ${GLASSLOG_TEST_FLAGS})
target_link_libraries(test_headers PRIVATE GTest::gmock)

# glasslog_compile_as_test(TARGET)
function(glasslog_compile_as_test target)
    set_target_properties(${target} PROPERTIES UNITY_BUILD_BATCH_SIZE 18)
    # g++ 12 sees an uninitialized string in an empty std::optional that is moved: this is wrong.
    target_compile_options(${target} PRIVATE ${GLASSLOG_TEST_FLAGS} $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
    glasslog_reuse_headers(${target} test_headers)
    target_include_directories(${target} PRIVATE ${PROJECT_SOURCE_DIR})
    target_compile_definitions(${target} PRIVATE GLASSLOG_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
    target_link_libraries(${target} PRIVATE glasslog_warnings)
endfunction()

# glasslog_test_program(NAME [FOLDERS …] [SOURCES …] DEPENDS …). Of FOLDERS, it takes all sources that no program has
# taken before.
function(glasslog_test_program name)
    cmake_parse_arguments(ARG "" "" "FOLDERS;SOURCES;DEPENDS" ${ARGN})
    get_property(taken GLOBAL PROPERTY taken_test_sources)
    set(sources)
    foreach(path ${ARG_FOLDERS} ${ARG_SOURCES})
        get_filename_component(found ${path} ABSOLUTE)
        if(path IN_LIST ARG_FOLDERS)
            file(GLOB_RECURSE found CONFIGURE_DEPENDS ${found}/*.cpp)
            list(REMOVE_ITEM found ${taken})
        endif()
        list(APPEND sources ${found})
    endforeach()
    set_property(GLOBAL APPEND PROPERTY taken_test_sources ${sources})

    add_executable(${name} ${sources})
    glasslog_compile_as_test(${name})
    target_link_libraries(${name} PRIVATE ${ARG_DEPENDS})
    string(REPLACE ${PROJECT_SOURCE_DIR}/ "" sources "${sources}")
    file(APPEND ${PROJECT_BINARY_DIR}/tests.tsv "${name}\t${sources}\t${ARG_DEPENDS}\n")
endfunction()

# glasslog_test(NAME LABEL fast [SIMULATES] [SHARDS N] …): such a program with GoogleTest, as one ctest entry, or as
# NAME/1 to NAME/N. SIMULATES: it spends its time in simulations, and is linked for speed. `run` chooses the labels of
# each tier. tests/planted takes what precedes a slash in the name of an entry for its program.
function(glasslog_test name)
    cmake_parse_arguments(ARG "SIMULATES" "TIMEOUT;SHARDS" "LABEL;FOLDERS;SOURCES;DEPENDS;ARGUMENTS" ${ARGN})
    glasslog_test_program(${name} FOLDERS ${ARG_FOLDERS} SOURCES ${ARG_SOURCES} DEPENDS ${ARG_DEPENDS})
    target_link_libraries(${name} PRIVATE GTest::gmock GTest::gtest_main)
    if(ARG_SIMULATES AND GLASSLOG_TEST_FLAGS STREQUAL "-O0")
        glasslog_link_optimized_first(${name})
        glasslog_link_allocator(${name})
    endif()
    if(ARG_SHARDS)
        set(entries)
        foreach(shard RANGE 1 ${ARG_SHARDS})
            math(EXPR index "${shard} - 1")
            add_test(NAME ${name}/${shard} COMMAND ${name} ${ARG_ARGUMENTS})
            set_tests_properties(${name}/${shard} PROPERTIES
                ENVIRONMENT "GTEST_TOTAL_SHARDS=${ARG_SHARDS};GTEST_SHARD_INDEX=${index}")
            list(APPEND entries ${name}/${shard})
        endforeach()
    else()
        add_test(NAME ${name} COMMAND ${name} ${ARG_ARGUMENTS})
        set(entries ${name})
    endif()
    if(NOT ARG_TIMEOUT)
        set(ARG_TIMEOUT 600)
    endif()
    set_tests_properties(${entries} PROPERTIES LABELS "${ARG_LABEL}" TIMEOUT ${ARG_TIMEOUT} SKIP_RETURN_CODE 77)
    if(ARG_LABEL STREQUAL "live")
        add_dependencies(full_tests ${name})
    else()
        add_dependencies(quick_tests ${name})
    endif()
    # For code that runs in the simulated world, --full leaves it to the scenarios to give the sanitizers work.
    if(ARG_LABEL STREQUAL "fast" AND NOT ARG_DEPENDS MATCHES "sim_")
        set_property(TEST ${entries} APPEND PROPERTY LABELS sanitized)
        add_dependencies(sanitized_tests ${name})
    endif()
endfunction()

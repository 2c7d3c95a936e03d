# Most of the time of an unoptimized test is spent on the same headers, so they are compiled once.
if(GLASSLOG_TEST_FLAGS)
    file(CONFIGURE OUTPUT test_headers.cpp CONTENT "")
    add_library(test_headers OBJECT ${CMAKE_CURRENT_BINARY_DIR}/test_headers.cpp)
    target_compile_options(test_headers PRIVATE ${GLASSLOG_TEST_FLAGS})
    target_link_libraries(test_headers PRIVATE GTest::gmock fmt::fmt glasslog_warnings)
    target_precompile_headers(test_headers PRIVATE <algorithm> <deque> <filesystem> <fstream> <functional> <map>
        <memory> <optional> <ranges> <set> <span> <string> <variant> <vector> <fmt/format.h> <fmt/ranges.h>
        <gmock/gmock.h> <gtest/gtest.h>)
endif()

foreach(folder core/base core/runtime core/protocol core/trace core/log core/storage core/rpc core/raft core/shard core/metadata
        core/zookeeper core/replication
        core/coordinator core/broker core/client core/os core/schema core/cli sim gui page conformance scenarios digest system bench)
    if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt)
        add_subdirectory(${folder})
    endif()
endforeach()
glasslog_test(tidy_test LABEL fast
    SOURCES tidy/api_files_test.cpp tidy/bans.cpp tidy/language_test.cpp tidy/tidy_test.cpp DEPENDS fmt::fmt)

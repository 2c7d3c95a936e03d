# Most of the time of an unoptimized test is spent on the same headers, so they are compiled once.
if(GLASSLOG_TEST_FLAGS)
    file(CONFIGURE OUTPUT test_headers.cpp CONTENT "")
    add_library(test_headers OBJECT ${CMAKE_CURRENT_BINARY_DIR}/test_headers.cpp)
    target_compile_options(test_headers PRIVATE ${GLASSLOG_TEST_FLAGS} $<$<BOOL:${GLASSLOG_GUI}>:-fPIC>)  # for Qt
    # Without the time in the precompiled header, ccache can store the objects that use it.
    target_compile_options(test_headers PRIVATE "$<$<CXX_COMPILER_ID:Clang>:SHELL:-Xclang -fno-pch-timestamp>")
    target_include_directories(test_headers PRIVATE ${PROJECT_SOURCE_DIR})
    target_link_libraries(test_headers PRIVATE GTest::gmock fmt::fmt glasslog_warnings)
    target_precompile_headers(test_headers PRIVATE <algorithm> <deque> <filesystem> <fstream> <functional> <map>
        <memory> <optional> <ranges> <set> <span> <string> <variant> <vector> <fmt/format.h> <fmt/ranges.h>
        <gmock/gmock.h> <gtest/gtest.h>
        <core/broker/broker.hpp> <core/metadata/driver/service.hpp> <core/protocol/api_list.hpp>
        <core/protocol/controller_api_list.hpp> <core/timeline/snapshot/snapshot.hpp> <sim/run/run.hpp>
        <sim/world/world.hpp>)
endif()

file(GLOB lists CONFIGURE_DEPENDS core/*/CMakeLists.txt)
list(TRANSFORM lists REPLACE "/CMakeLists.txt$" "")
foreach(folder ${lists} sim cli gui conformance scenarios digest system)
    add_subdirectory(${folder})
endforeach()
glasslog_test(tidy_test LABEL fast
    SOURCES tidy/api_files_test.cpp tidy/bans.cpp tidy/language_test.cpp tidy/rows_test.cpp tidy/tidy_test.cpp DEPENDS fmt::fmt)

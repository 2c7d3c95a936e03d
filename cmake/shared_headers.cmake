# Headers that are compiled once, and that every source of the product then begins with (decision 0029).
#
# A change of one of them rebuilds everything, so these are only headers that most sources read anyway.

# glasslog_precompile(NAME HEADER…): a target whose precompiled header others can reuse.
function(glasslog_precompile name)
    file(CONFIGURE OUTPUT ${name}.cpp CONTENT "")
    add_library(${name} OBJECT ${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp)
    target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR})
    target_link_libraries(${name} PRIVATE fmt::fmt glasslog_warnings)
    target_precompile_headers(${name} PRIVATE <algorithm> <array> <charconv> <deque> <functional> <map> <memory>
        <optional> <ranges> <set> <span> <string> <unordered_map> <variant> <vector> <fmt/format.h> <fmt/ranges.h> ${ARGN})
    if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
        # Without the time in the precompiled header, ccache can store the objects that use it.
        target_compile_options(${name} PRIVATE "SHELL:-Xclang -fno-pch-timestamp" $<$<BOOL:${GLASSLOG_GUI}>:-fPIC>)  # for Qt
    endif()
endfunction()

# glasslog_reuse_headers(TARGET NAME). The targets differ in options that change only the generated code, such as -O0.
# clang would refuse the precompiled header for that. g++ then reads the headers themselves.
set(CMAKE_PCH_WARN_INVALID OFF)
function(glasslog_reuse_headers target name)
    target_precompile_headers(${target} REUSE_FROM ${name})
    target_compile_options(${target} PRIVATE "$<$<CXX_COMPILER_ID:Clang>:SHELL:-Xclang -fno-validate-pch>")
endfunction()

glasslog_precompile(shared_headers <core/protocol/api_list.hpp> <core/protocol/batch/record_batch.hpp>
    <core/protocol/controller_api_list.hpp> <core/protocol/metadata_record.hpp> <core/rpc/client.hpp>
    <core/runtime/runtime.hpp> <core/trace/event.hpp> <core/trace/kinds.hpp>)

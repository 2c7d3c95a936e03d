# The program glasslog. Its libraries are listed in cmake/rows.txt.
glasslog_row(cli)
target_link_libraries(cli_common PUBLIC CLI11::CLI11 nlohmann_json::nlohmann_json ${RE2})
target_compile_definitions(cli_common PUBLIC GLASSLOG_VERSION="${GLASSLOG_VERSION}")
# These only parse options and print, and compile in half the time like this.
glasslog_cold(cli_admin cli_sim cli_up cli_kafka cli_reference)
set_source_files_properties(common/options.cpp PROPERTIES COMPILE_OPTIONS
    "${GLASSLOG_COLD_FLAGS};$<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>")

# The program carries the lessons, the exhibits, and what `glasslog sim example` writes.
set(root ${PROJECT_SOURCE_DIR})
file(GLOB_RECURSE embedded CONFIGURE_DEPENDS RELATIVE ${root} ${root}/scenarios/lessons/* ${root}/scenarios/exhibits/*)
list(FILTER embedded INCLUDE REGEX "/[^./][^/]*\\.(scenario|direct|partitions|zookeeper|json|jsonl)$")
file(GLOB examples CONFIGURE_DEPENDS RELATIVE ${root} ${root}/docs/examples/simulator/*.scenario
    ${root}/docs/examples/guests/*.scenario ${root}/docs/examples/guests/*.py ${root}/docs/examples/guests/mistakes/*.py)
list(APPEND embedded ${examples})
list(TRANSFORM embedded PREPEND ${root}/ OUTPUT_VARIABLE embedded_paths)
add_custom_command(OUTPUT embedded_files.cpp VERBATIM COMMENT "Embedding lessons, exhibits and examples"
    COMMAND ${CMAKE_COMMAND} -DROOT=${root} "-DFILES=${embedded}" -DOUTPUT=embedded_files.cpp
        -P ${PROJECT_SOURCE_DIR}/cmake/embed_scenarios.cmake
    DEPENDS ${embedded_paths} ${PROJECT_SOURCE_DIR}/cmake/embed_scenarios.cmake)
target_sources(cli_common PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/embedded_files.cpp)
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/embedded_files.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

# It also carries the header and the starter files of the election laboratory.
block()
    set(names lab_header lab_leader_starter lab_vote_starter)
    set(paths sim/lab/experiment.hpp docs/examples/elections/any-live-replica.cpp
        docs/examples/elections/longest-log-vote.cpp)
    foreach(name path IN ZIP_LISTS names paths)
        file(READ ${PROJECT_SOURCE_DIR}/${path} ${name})
        set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/${path})
    endforeach()
    configure_file(sim/lab/carried_files.cpp.in carried_files.cpp @ONLY)
endblock()
target_sources(cli_sim PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/carried_files.cpp)
target_link_libraries(cli_sim PRIVATE ${CMAKE_DL_LIBS})

glasslog_program(glasslog main.cpp cli_client cli_up cli_reference)
if(NOT GLASSLOG_BUNDLES)
    glasslog_link_optimized_first(glasslog)
endif()
if(GLASSLOG_LTO)
    glasslog_optimize_at_link(glasslog)
endif()
glasslog_link_allocator(glasslog)
if(GLASSLOG_SERDE)
    add_dependencies(glasslog glasslog-serde)
endif()

# g++ 12 wrongly warns of an overlap in the assignment of a short string (GCC bug 105651).
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    target_compile_options(cli_client PRIVATE -Wno-restrict)
endif()

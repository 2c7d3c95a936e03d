# Compiles the product as a few large objects, for the shortest build from nothing (decision 0029).
#
# Most of an unoptimized build is spent on the same templates of the standard library, again in every
# library. A bundle compiles the sources of several libraries as one file, and so instantiates each
# template once. Names in the unnamed namespaces of these sources must differ, as within a library.

# glasslog_bundle(name LIBRARY… [PROGRAM target]): `name` compiles the sources of the targets glasslog_LIBRARY…
# and of the program, which then link it. A source that has to be an object of its own stays in its target.
function(glasslog_bundle name)
    cmake_parse_arguments(ARG "" "PROGRAM" "" ${ARGN})
    list(TRANSFORM ARG_UNPARSED_ARGUMENTS PREPEND glasslog_ OUTPUT_VARIABLE libraries)
    add_library(${name} STATIC)
    set_target_properties(${name} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0)
    target_compile_options(${name} PRIVATE -w)  # The other builds show the warnings of these sources.
    foreach(member ${libraries} ${ARG_PROGRAM})
        get_target_property(folder ${member} SOURCE_DIR)
        get_target_property(sources ${member} SOURCES)
        list(FILTER sources INCLUDE REGEX "\\.cpp$")
        foreach(source ${sources})
            cmake_path(ABSOLUTE_PATH source BASE_DIRECTORY ${folder})
            get_source_file_property(separate ${source} TARGET_DIRECTORY ${member} SKIP_UNITY_BUILD_INCLUSION)
            get_source_file_property(definitions ${source} TARGET_DIRECTORY ${member} COMPILE_DEFINITIONS)
            get_source_file_property(generated ${source} TARGET_DIRECTORY ${member} GENERATED)
            if(NOT separate AND NOT definitions AND NOT generated)
                target_sources(${name} PRIVATE ${source})
                set_source_files_properties(${source} TARGET_DIRECTORY ${member} PROPERTIES HEADER_FILE_ONLY ON)
            endif()
        endforeach()
        target_compile_definitions(${name} PRIVATE $<TARGET_PROPERTY:${member},COMPILE_DEFINITIONS>)
        target_include_directories(${name} PRIVATE $<TARGET_PROPERTY:${member},INCLUDE_DIRECTORIES>)
        set_target_properties(${member} PROPERTIES LINKER_LANGUAGE CXX)
        target_link_libraries(${member} PRIVATE ${name})
    endforeach()
    # A bundle is one object, so a program that needs one of its libraries needs what all of them link.
    target_link_libraries(${name} PRIVATE ${libraries})
endfunction()

# Larger bundles would be quicker, but each of these takes up to 2.5 GB of memory. The slowest come first.
glasslog_bundle(bundle_broker coordinator transaction coordinator_driver share share_driver broker_access broker)
glasslog_bundle(bundle_cluster log storage raft raft_driver metadata metadata_driver replication replication_driver
    zookeeper_server zookeeper_kafka)
glasslog_bundle(bundle_sim sim topology jepsen exchange scenario_ensemble scenario exploration causality direct
    partitions ensemble_checks ensemble_world exhibits)
glasslog_bundle(bundle_cli os_security os_store os_operations cli campaign options simulator sim_verbs PROGRAM glasslog)
glasslog_bundle(bundle_client trace rpc client zookeeper zookeeper_client os schema)
glasslog_bundle(bundle_protocol base runtime protocol)
if(GLASSLOG_GUI)
    glasslog_bundle(bundle_gui scene browser window)
endif()

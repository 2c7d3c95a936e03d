# Compiles the product as a few large objects, for the shortest build from nothing (decision 0029).
#
# Most of an unoptimized build is spent on the same templates of the standard library, again in every
# library. A bundle compiles the sources of several libraries as one file, and so instantiates each
# template once. Names in the unnamed namespaces of these sources must differ, as within a library.

# The other builds show the warnings of these sources, and check their format strings.
set(unchecked -w -DFMT_CONSTEVAL=)

# glasslog_bundle(name LIBRARY…): `name` compiles the sources of the libraries, which then link it.
# A source that has to be an object of its own stays in its target.
function(glasslog_bundle name)
    set(libraries ${ARGN})
    add_library(${name} STATIC)
    set_target_properties(${name} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0)
    target_compile_options(${name} PRIVATE ${unchecked} -fPIC)  # for Qt
    glasslog_reuse_headers(${name} shared_headers)
    foreach(member ${libraries})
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
glasslog_bundle(bundle_cli core_os_security core_os_store cli_common cli_node cli_admin cli_client cli_sim cli_up
    cli_kafka cli_reference)
glasslog_bundle(bundle_broker core_coordinator core_broker)
glasslog_bundle(bundle_cluster core_log core_storage core_raft core_zookeeper core_metadata core_zookeeper_mode
    core_replication)
glasslog_bundle(bundle_sim sim_faults sim_world sim_specification sim_mistakes sim_language sim_workloads sim_cluster
    sim_run sim_search sim_fuzz sim_host)
glasslog_bundle(bundle_checks sim_history sim_properties sim_direct sim_lab sim_checkers)
glasslog_bundle(bundle_client core_base core_runtime core_protocol core_config core_trace core_rpc core_client
    core_timeline core_manual core_schema)
glasslog_bundle(bundle_os core_os core_os_settings core_os_http)
set(never_catching bundle_broker bundle_cluster bundle_sim bundle_checks bundle_client)
if(GLASSLOG_GUI)
    glasslog_bundle(bundle_gui gui_model gui_scene gui_session gui_classroom gui_controls gui_stage gui_workshop gui_app
        gui_window_paint gui_window gui_window_live gui_window_talk gui_window_shell)
    list(APPEND never_catching bundle_gui)
endif()

# Nobody edits and rebuilds the demo, so it can precompile more. Bundles that neither throw nor catch need no code that
# cleans up after an exception.
target_compile_options(shared_headers PRIVATE ${unchecked})
target_precompile_headers(shared_headers PRIVATE <filesystem> <nlohmann/json.hpp> <cmake/large_variants.hpp>
    <core/broker/broker.hpp> <core/metadata/driver/service.hpp> <core/replication/replica_manager.hpp>
    <core/timeline/snapshot/snapshot.hpp> <core/zookeeper/wire/messages.hpp>)
foreach(bundle ${never_catching})
    target_compile_options(${bundle} PRIVATE $<$<CXX_COMPILER_ID:Clang>:-fignore-exceptions>)
endforeach()

foreach(folder core/base core/runtime core/protocol core/trace core/log core/storage core/rpc core/raft core/shard core/metadata
        core/zookeeper core/replication
        core/coordinator core/broker core/client core/os core/schema core/cli sim gui page conformance scenarios digest interop examples
        package bench)
    if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt)
        add_subdirectory(${folder})
    endif()
endforeach()
glasslog_test(tidy_test LABEL fast
    SOURCES tidy/api_files_test.cpp tidy/bans.cpp tidy/language_test.cpp tidy/tidy_test.cpp DEPENDS fmt::fmt)

find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME planted_fit COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/planted/planted_test.py)
set_tests_properties(planted_fit PROPERTIES LABELS fast TIMEOUT 60)

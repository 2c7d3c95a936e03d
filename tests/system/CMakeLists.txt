# Runs unmodified Kafka clients and tools against the broker: ctest -L interop. The first of these
# tests installs them. A test that cannot run exits with 77 and prints the reason.
if(NOT TARGET glasslog)
    return()  # there is no broker to test
endif()
find_package(Python3 REQUIRED COMPONENTS Interpreter)

add_test(NAME interop_setup COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/setup.sh)
set_tests_properties(interop_setup PROPERTIES
    LABELS interop
    FIXTURES_SETUP interop_clients
    SKIP_RETURN_CODE 77
    TIMEOUT 600)

# Tests how the report of the judge is evaluated.
add_test(NAME judge_report COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/judge_test.py)
set_tests_properties(judge_report PROPERTIES LABELS fast TIMEOUT 60)

add_test(NAME group_history COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/group_history_test.py)
set_tests_properties(group_history PROPERTIES LABELS fast TIMEOUT 60)

add_test(NAME seams_checks COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/seams_checks_test.py)
set_tests_properties(seams_checks PROPERTIES LABELS fast TIMEOUT 60)

add_test(NAME zookeeper_checks COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/zookeeper/faults/checks_test.py)
set_tests_properties(zookeeper_checks PROPERTIES LABELS fast TIMEOUT 60)

# The other tests of ensembles have a command of their own: docs/zookeeper-tests.md.
add_test(NAME zookeeper_smoke COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/zookeeper/run.py
    smoke --broker-bin $<TARGET_FILE:glasslog>)
set_tests_properties(zookeeper_smoke PROPERTIES LABELS interop TIMEOUT 300)

# Its other checks take minutes: docs/security.md.
add_test(NAME security_rights COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/security/run.py
    rights --broker-bin $<TARGET_FILE:glasslog>)
set_tests_properties(security_rights PROPERTIES LABELS interop SKIP_RETURN_CODE 77 TIMEOUT 300)

# interop_test(NAME SECONDS) runs `interop.py NAME` with its own broker. SECONDS is the timeout: ten
# times what the test takes on two idle cores, because the machine may be busy.
function(interop_test name seconds)
    string(REPLACE "-" "_" test "interop_${name}")
    add_test(NAME ${test} COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/interop.py
        ${name} --broker-bin $<TARGET_FILE:glasslog>)
    set_tests_properties(${test} PROPERTIES
        LABELS interop
        FIXTURES_REQUIRED interop_clients
        SKIP_RETURN_CODE 77
        TIMEOUT ${seconds})
endfunction()

interop_test(kcat 300)
interop_test(confluent 300)
interop_test(kafka-python 600)
interop_test(java 500)
interop_test(console 600)
interop_test(matrix 400)
interop_test(admin 200)
interop_test(judge 300)
interop_test(changes 120)
interop_test(advertised 120)
interop_test(kill9 600)
interop_test(restarts 600)
interop_test(hostile 300)
interop_test(hostile-peer 1200)  # with --full it takes ten minutes
interop_test(dump 300)
interop_test(directory 300)
interop_test(controller 300)
interop_test(quorum 900)
interop_test(chaos 900)
interop_test(chaos-cut 900)
interop_test(replication 900)
interop_test(replica-tools 900)
interop_test(digest 300)
interop_test(storage 400)
interop_test(disk 300)
interop_test(compaction 600)
interop_test(groups 1800)  # with --full it compiles clients
interop_test(share-session 100)
interop_test(dead-letters 200)
interop_test(tiered-behaviour 300)
interop_test(tiered-s3 300)
interop_test(tiered-chaos 400)
interop_test(transactions 900)
interop_test(chain 900)
interop_test(first-steps 700)
interop_test(own-tests 700)

# Writes the snapshot that interop_storage passes to Kafka's dump tool.
add_executable(snapshot_sample snapshot_sample.cpp)
add_dependencies(release_tests snapshot_sample)
target_include_directories(snapshot_sample PRIVATE ${PROJECT_SOURCE_DIR})
target_compile_definitions(snapshot_sample PRIVATE GLASSLOG_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
target_link_libraries(snapshot_sample PRIVATE glasslog_metadata_driver glasslog_raft glasslog_os fmt::fmt glasslog_warnings)

# They measure response times, so no other test may run at the same time.
set_tests_properties(interop_hostile interop_hostile_peer PROPERTIES RUN_SERIAL TRUE)

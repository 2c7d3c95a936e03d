# Each example checks its own results: ./run examples. They download about 2 GB, so ./run test omits them.
if(NOT TARGET glasslog)
    return()
endif()
set(examples ${PROJECT_SOURCE_DIR}/docs/examples)

# example_test(NAME COMMAND…)
function(example_test name)
    add_test(NAME example_${name} COMMAND ${ARGN})
    set_tests_properties(example_${name} PROPERTIES LABELS examples TIMEOUT 1800 SKIP_RETURN_CODE 77 RUN_SERIAL TRUE
        ENVIRONMENT GLASSLOG=$<TARGET_FILE:glasslog>)
endfunction()

foreach(name streams flink mirror schemas revenue sensors fraud feed restaurant logs database)
    example_test(${name} ${examples}/run ${name})
endforeach()
# Not on their usual ports, which a cluster of the user may have.
example_test(connect ${examples}/run connect --port 0)
example_test(stack ${examples}/run stack --port-offset 12000)
example_test(compose ${examples}/stack/compose_test.py)
foreach(name streams flink schemas)
    example_test(secure_${name} ${examples}/run ${name} --secure)
endforeach()
example_test(secure_connect ${examples}/run connect --secure --port 0)
example_test(secure_stack ${examples}/run stack --secure --port-offset 10000)
example_test(secure_compose ${examples}/secure/compose_test.py)
example_test(kit ${CMAKE_CURRENT_SOURCE_DIR}/kit_test.py)

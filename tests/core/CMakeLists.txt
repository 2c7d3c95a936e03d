glasslog_test(base_test LABEL fast FOLDERS base DEPENDS core_base)
# What builds without OpenSSL use instead.
glasslog_test(sha2_without_openssl_test LABEL fast
    SOURCES base/security/sha2_test.cpp ${PROJECT_SOURCE_DIR}/core/base/security/sha2_without_openssl.cpp DEPENDS core_base)

# It reads every archive of core and sim but those of os, schema and the host of guests.
glasslog_test(symbols_test LABEL fast SOURCES os/symbols_test.cpp DEPENDS core_os)
set(archives)
file(STRINGS ${PROJECT_SOURCE_DIR}/cmake/rows.txt folders REGEX "^(core|sim)/")
list(FILTER folders EXCLUDE REGEX "^(core/(os|schema|shard)|sim/host)")
list(TRANSFORM folders REPLACE "^([a-z]+)/([a-z_]+).*" "\\1_\\2")
foreach(library ${folders})
    list(APPEND archives $<TARGET_FILE:${library}>)
    add_dependencies(symbols_test ${library})
endforeach()
list(JOIN archives "," archives)
target_compile_definitions(symbols_test PRIVATE GLASSLOG_ARCHIVES="${archives}"
    GLASSLOG_OS_ARCHIVE="$<TARGET_FILE:core_os>")

glasslog_test(os_cost_test LABEL fast SOURCES os/cost_test.cpp ${allocations} DEPENDS core_os)
glasslog_test(os_test LABEL fast FOLDERS os SOURCES ../conformance/os_world.cpp
    DEPENDS core_os core_os_http core_os_security core_os_store glasslog_conformance)

glasslog_test(protocol_test LABEL fast FOLDERS protocol SOURCES ../support/any_message.cpp ${allocations}
    DEPENDS core_protocol rapidcheck)
glasslog_test(config_test LABEL fast FOLDERS config DEPENDS core_config nlohmann_json::nlohmann_json)
glasslog_test(trace_test LABEL fast FOLDERS trace timeline DEPENDS core_timeline)
glasslog_test(rpc_test LABEL fast FOLDERS rpc shard DEPENDS core_rpc core_shard sim_world)
glasslog_test(storage_test LABEL fast FOLDERS log storage DEPENDS core_storage sim_world rapidcheck
    ARGUMENTS --gtest_filter=-*EveryModel)
add_test(NAME storage_test/every_model COMMAND storage_test --gtest_filter=*EveryModel)
set_tests_properties(storage_test/every_model PROPERTIES LABELS explore TIMEOUT 600)
glasslog_test(raft_test LABEL fast FOLDERS raft DEPENDS core_raft sim_world rapidcheck nlohmann_json::nlohmann_json)
glasslog_test(zookeeper_test LABEL fast FOLDERS zookeeper DEPENDS core_zookeeper sim_world)
glasslog_test(metadata_test LABEL fast FOLDERS metadata
    DEPENDS core_metadata sim_world rapidcheck nlohmann_json::nlohmann_json)
glasslog_test(replication_test LABEL fast FOLDERS replication SOURCES ${allocations}
    DEPENDS core_replication sim_world rapidcheck)
glasslog_test(coordinator_test LABEL fast FOLDERS coordinator SOURCES replication/replica_lab.cpp
    DEPENDS core_coordinator sim_world rapidcheck)
glasslog_test(broker_test LABEL fast FOLDERS broker DEPENDS core_broker core_zookeeper_mode sim_run)
glasslog_test(client_test LABEL fast FOLDERS client DEPENDS core_client core_broker sim_world rapidcheck)
if(GLASSLOG_SERDE)
    glasslog_test(schema_test LABEL fast FOLDERS schema DEPENDS core_schema_serde)
endif()

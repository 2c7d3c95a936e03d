glasslog_test(os_test LABEL fast
    SOURCES arguments_test.cpp cause_test.cpp disk_test.cpp node_test.cpp interprocess_test.cpp process_test.cpp stall_test.cpp trace/trace_feed_test.cpp
        reactor/timer_queue_test.cpp
    DEPENDS core_os)
glasslog_test(web_server_test LABEL fast SOURCES http/web_server_test.cpp DEPENDS core_os_http)
glasslog_test(security_test LABEL fast
    SOURCES security/jaas_test.cpp security/key_store_test.cpp security/sasl_server_test.cpp security/tls_transport_test.cpp
    DEPENDS core_os_security)
glasslog_test(store_test LABEL fast
    SOURCES store/directory_store_test.cpp store/store_threads_test.cpp
    DEPENDS core_os_store)
glasslog_test(os_cost_test LABEL fast
    SOURCES cost_test.cpp ${PROJECT_SOURCE_DIR}/tests/support/allocations.cpp
    DEPENDS core_os)

# It reads every archive of core and sim but those of os, schema and the host of guests.
glasslog_test(symbols_test LABEL fast SOURCES symbols_test.cpp DEPENDS core_os)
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

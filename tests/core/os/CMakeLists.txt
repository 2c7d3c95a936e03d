glasslog_test(os_test LABEL fast
    SOURCES cause_test.cpp disk_test.cpp node_test.cpp interprocess_test.cpp process_test.cpp stall_test.cpp trace/trace_feed_test.cpp
        reactor/timer_queue_test.cpp
    DEPENDS glasslog_os)
glasslog_test(web_server_test LABEL fast SOURCES http/web_server_test.cpp DEPENDS glasslog_os_web)
glasslog_test(security_test LABEL fast
    SOURCES security/jaas_test.cpp security/key_store_test.cpp security/sasl_server_test.cpp security/tls_transport_test.cpp
    DEPENDS glasslog_os_security)
glasslog_test(store_test LABEL fast
    SOURCES store/directory_store_test.cpp store/store_threads_test.cpp
    DEPENDS glasslog_os_store)
glasslog_test(os_cost_test LABEL fast
    SOURCES cost_test.cpp ${PROJECT_SOURCE_DIR}/tests/support/allocations.cpp
    DEPENDS glasslog_os)

# Every archive of core and sim but os and cli, as far as it exists.
glasslog_test(symbols_test LABEL fast SOURCES symbols_test.cpp DEPENDS glasslog_os)
set(archives)
foreach(folder base runtime protocol trace log storage rpc raft metadata zookeeper replication coordinator broker client sim)
    if(TARGET glasslog_${folder})
        list(APPEND archives $<TARGET_FILE:glasslog_${folder}>)
        add_dependencies(symbols_test glasslog_${folder})
    endif()
endforeach()
list(JOIN archives "," archives)
target_compile_definitions(symbols_test PRIVATE GLASSLOG_ARCHIVES="${archives}"
    GLASSLOG_OS_ARCHIVE="$<TARGET_FILE:glasslog_os>")

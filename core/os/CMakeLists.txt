find_package(Boost 1.81 REQUIRED CONFIG)
glasslog_library(glasslog_os
    SOURCES files.cpp interprocess.cpp io_error.cpp os_clock.cpp os_node.cpp os_random.cpp process.cpp
        termination_handler.cpp
        disk/directory_work.cpp disk/file_table.cpp disk/file_write.cpp disk/os_disk.cpp disk/os_file.cpp
        disk/worker_pool.cpp disk/write_queue.cpp
        network/listening_sockets.cpp network/os_connection.cpp network/os_listener.cpp network/os_transport.cpp
        reactor/inbox.cpp reactor/os_executor.cpp reactor/os_mailbox.cpp reactor/timer_queue.cpp
        trace/file_sink.cpp trace/trace_feed.cpp trace/trace_files.cpp
    HEADERS io_error.hpp os_clock.hpp os_node.hpp os_random.hpp process.hpp termination_handler.hpp
        disk/completion.hpp disk/directory_work.hpp disk/file_table.hpp disk/file_write.hpp disk/os_disk.hpp
        disk/os_file.hpp disk/worker_pool.hpp disk/write_queue.hpp
        network/listening_sockets.hpp network/os_connection.hpp network/os_listener.hpp network/os_transport.hpp
        reactor/fifo.hpp reactor/inbox.hpp reactor/os_executor.hpp reactor/os_mailbox.hpp reactor/timer_queue.hpp
        trace/file_sink.hpp trace/null_trace.hpp trace/trace_feed.hpp trace/trace_files.hpp
    DEPENDS glasslog_base glasslog_runtime glasslog_protocol glasslog_trace
    EXTERNAL Boost::boost Threads::Threads)

# What only the `glasslog` command needs. A library of its own, so that nothing else links HTTP.
find_library(MICROHTTPD microhttpd REQUIRED)
glasslog_library(glasslog_os_operations
    SOURCES machine.cpp
        http/http_server.cpp
        reactor/reactor_caller.cpp
    HEADERS machine.hpp
        http/http_server.hpp
        reactor/reactor_caller.hpp
    DEPENDS glasslog_os
    EXTERNAL ${MICROHTTPD})

# What only the window needs, for the phones of a class.
glasslog_library(glasslog_os_web
    SOURCES http/web_server.cpp
        network/network_interfaces.cpp
    HEADERS http/web_server.hpp
        network/network_interfaces.hpp
    DEPENDS glasslog_os)
# A few hundred small messages a second need no optimized templates.
target_compile_options(glasslog_os_web PRIVATE ${GLASSLOG_COLD_FLAGS})

# TLS and SASL. Only the `glasslog` command links it.
find_package(OpenSSL REQUIRED COMPONENTS SSL)
find_library(GSASL gsasl REQUIRED)
find_library(CJOSE cjose REQUIRED)
find_library(JANSSON jansson REQUIRED)
glasslog_library(glasslog_os_security
    SOURCES security/jaas.cpp security/java_key_store.cpp security/key_store.cpp security/openssl.cpp
        security/sasl_server.cpp security/sha1.cpp security/tls_connection.cpp security/tls_context.cpp
        security/oauth/jwt.cpp security/oauth/jwt_key_source.cpp security/tls_transport.cpp
    HEADERS security/jaas.hpp security/java_key_store.hpp security/key_store.hpp security/openssl.hpp
        security/sasl_server.hpp security/sha1.hpp security/tls_connection.hpp security/tls_context.hpp
        security/oauth/jwt.hpp security/oauth/jwt_key_source.hpp security/tls_transport.hpp
    DEPENDS glasslog_os
    EXTERNAL OpenSSL::SSL ${GSASL} ${CJOSE} ${JANSSON})

# The stores of tiered storage. Only the `glasslog` command links it.
find_library(CURL curl REQUIRED)
glasslog_library(glasslog_os_store
    SOURCES store/directory_store.cpp store/s3_store.cpp store/store_threads.cpp
    HEADERS store/blocking_store.hpp store/directory_store.hpp store/s3_store.hpp store/store_threads.hpp
    DEPENDS glasslog_os
    EXTERNAL OpenSSL::Crypto ${CURL})

find_package(Boost 1.81 REQUIRED)
glasslog_library(glasslog_os
    SOURCES interprocess.cpp directory_work.cpp file_sink.cpp file_table.cpp file_write.cpp files.cpp inbox.cpp io_error.cpp
        listening_sockets.cpp os_clock.cpp os_connection.cpp os_disk.cpp os_executor.cpp os_file.cpp
        os_listener.cpp os_mailbox.cpp os_node.cpp os_random.cpp os_transport.cpp process.cpp
        termination_handler.cpp timer_queue.cpp trace_feed.cpp trace_files.cpp worker_pool.cpp write_queue.cpp
    HEADERS completion.hpp directory_work.hpp fifo.hpp file_sink.hpp file_table.hpp file_write.hpp inbox.hpp
        io_error.hpp listening_sockets.hpp null_trace.hpp os_clock.hpp os_connection.hpp os_disk.hpp
        os_executor.hpp os_file.hpp os_listener.hpp os_mailbox.hpp os_node.hpp os_random.hpp
        os_transport.hpp process.hpp termination_handler.hpp timer_queue.hpp trace_feed.hpp trace_files.hpp worker_pool.hpp write_queue.hpp
    DEPENDS glasslog_base glasslog_runtime glasslog_protocol glasslog_trace
    EXTERNAL Boost::boost Threads::Threads)

# What only the `glasslog` command needs. A library of its own, so that nothing else links HTTP.
find_library(MICROHTTPD microhttpd REQUIRED)
glasslog_library(glasslog_os_operations
    SOURCES http_server.cpp machine.cpp reactor_caller.cpp
    HEADERS http_server.hpp machine.hpp reactor_caller.hpp
    DEPENDS glasslog_os
    EXTERNAL ${MICROHTTPD})

# What only the window needs, for the phones of a class.
glasslog_library(glasslog_os_web
    SOURCES network_interfaces.cpp web_server.cpp
    HEADERS network_interfaces.hpp web_server.hpp
    DEPENDS glasslog_os)
# A few hundred small messages a second need no optimized templates.
target_compile_options(glasslog_os_web PRIVATE -Og)

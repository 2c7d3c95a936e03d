glasslog_library(glasslog_rpc
    SOURCES client.cpp client_link.cpp frame_buffer.cpp request_times.cpp server.cpp server_connection.cpp
    HEADERS client.hpp client_link.hpp frame_buffer.hpp memory_budget.hpp message_tag.hpp request_times.hpp server.hpp
        server_connection.hpp
    DEPENDS glasslog_base glasslog_runtime glasslog_protocol glasslog_trace)

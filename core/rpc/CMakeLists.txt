glasslog_library(glasslog_rpc
    SOURCES client.cpp client_link.cpp client_login.cpp frame_buffer.cpp request_times.cpp server.cpp
        server_connection.cpp strangers.cpp
    HEADERS client.hpp client_link.hpp client_login.hpp frame_buffer.hpp memory_budget.hpp message_tag.hpp
        request_times.hpp server.hpp server_connection.hpp strangers.hpp
    DEPENDS glasslog_base glasslog_runtime glasslog_protocol glasslog_trace)

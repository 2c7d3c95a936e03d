glasslog_test(rpc_test LABEL fast
    SOURCES client_test.cpp frame_buffer_test.cpp server_order_test.cpp server_test.cpp time_shares_test.cpp
    DEPENDS core_rpc sim_world)

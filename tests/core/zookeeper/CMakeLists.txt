glasslog_test(zookeeper_test LABEL fast
    SOURCES member/member_test.cpp server/config_test.cpp server/server_test.cpp tree/tree_test.cpp wire/codec_test.cpp
    DEPENDS core_zookeeper sim_world)

glasslog_test(client_test LABEL fast
    SOURCES consumer/consumer_test.cpp fake_broker.cpp fake_controller.cpp producer/partitioner_test.cpp producer/producer_test.cpp admin/quorum_test.cpp admin/replicas_test.cpp
    DEPENDS core_client sim_world)
glasslog_test(group_client_test LABEL fast
    SOURCES group/assignors_test.cpp group/group_consumer_test.cpp group/member_metadata_test.cpp
        transaction/transaction_test.cpp
    DEPENDS core_broker core_client sim_world rapidcheck)

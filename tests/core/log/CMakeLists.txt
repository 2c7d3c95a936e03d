glasslog_test(epoch_cache_test LABEL fast SOURCES epoch_cache_test.cpp DEPENDS core_log rapidcheck)
glasslog_test(producer_state_test LABEL fast SOURCES aborted_transactions_test.cpp batch_facts_test.cpp producer_state_test.cpp
    DEPENDS core_log rapidcheck)

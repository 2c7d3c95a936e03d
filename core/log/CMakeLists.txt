glasslog_library(glasslog_log
    SOURCES aborted_transactions.cpp batch_facts.cpp epoch_cache.cpp producer_state.cpp
    HEADERS aborted_transactions.hpp batch_facts.hpp elapsed.hpp epoch_cache.hpp producer_state.hpp
    DEPENDS glasslog_base glasslog_protocol)

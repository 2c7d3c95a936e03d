glasslog_library(glasslog_client
    SOURCES accumulator.cpp admin.cpp client_error.cpp cluster.cpp cluster_view.cpp consumer.cpp
        fetched_batches.cpp fetcher.cpp partitioner.cpp producer.cpp quorum.cpp replicas.cpp sender.cpp
        group/assignors.cpp group/classic_protocol.cpp group/committed_offsets.cpp
        group/consumer_protocol.cpp group/coordinator_link.cpp group/group_consumer.cpp
        group/member_metadata.cpp group/membership.cpp group/offset_sync.cpp
        group/group_admin.cpp quotas.cpp survey.cpp sender_responses.cpp
        transaction/processor.cpp transaction/transaction.cpp transaction/transaction_admin.cpp
    HEADERS accumulator.hpp admin.hpp client_error.hpp cluster.hpp cluster_view.hpp consumer.hpp fetcher.hpp partitioner.hpp
        producer.hpp quorum.hpp records.hpp replicas.hpp retries.hpp sender.hpp
        group/assignors.hpp group/classic_protocol.hpp group/committed_offsets.hpp
        group/consumer_protocol.hpp group/coordinator_link.hpp group/group_config.hpp
        group/group_consumer.hpp group/member_metadata.hpp group/membership.hpp
        group/offset_sync.hpp group/group_admin.hpp quotas.hpp survey.hpp
        transaction/processor.hpp transaction/transaction.hpp transaction/transaction_admin.hpp
    DEPENDS glasslog_base glasslog_runtime glasslog_protocol glasslog_trace glasslog_rpc)

glasslog_library(glasslog_client
    SOURCES client_error.cpp cluster.cpp cluster_view.cpp
        admin/access.cpp admin/admin.cpp admin/group_admin.cpp admin/quorum.cpp admin/quotas.cpp admin/replicas.cpp admin/survey.cpp
        consumer/consumer.cpp consumer/fetched_batches.cpp consumer/fetcher.cpp
        group/assignors.cpp group/classic_protocol.cpp group/committed_offsets.cpp group/consumer_protocol.cpp
        group/coordinator_link.cpp group/group_consumer.cpp group/member_metadata.cpp group/membership.cpp
        group/offset_sync.cpp
        producer/accumulator.cpp producer/partitioner.cpp producer/producer.cpp producer/sender.cpp
        producer/sender_responses.cpp share/share_consumer.cpp
        transaction/processor.cpp transaction/transaction.cpp transaction/transaction_admin.cpp
    HEADERS client_error.hpp cluster.hpp cluster_view.hpp records.hpp retries.hpp
        admin/access.hpp admin/admin.hpp admin/group_admin.hpp admin/quorum.hpp admin/quotas.hpp admin/replicas.hpp admin/survey.hpp
        consumer/consumer.hpp consumer/fetcher.hpp
        group/assignors.hpp group/classic_protocol.hpp group/committed_offsets.hpp group/consumer_protocol.hpp
        group/coordinator_link.hpp group/group_config.hpp group/group_consumer.hpp group/member_metadata.hpp
        group/membership.hpp group/offset_sync.hpp
        producer/accumulator.hpp producer/partitioner.hpp producer/producer.hpp producer/sender.hpp
        share/share_consumer.hpp
        transaction/processor.hpp transaction/transaction.hpp transaction/transaction_admin.hpp
    DEPENDS glasslog_base glasslog_runtime glasslog_protocol glasslog_trace glasslog_rpc)

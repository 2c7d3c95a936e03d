glasslog_library(glasslog_storage
    SOURCES atomic_file.cpp checkpoints.cpp dump.cpp job.cpp log_directories.cpp log_directory.cpp names.cpp
        ownership.cpp partition_log.cpp retention.cpp
        compaction/batch_filter.cpp compaction/cleaner.cpp compaction/compaction_job.cpp compaction/offset_map.cpp
        compaction/policy.cpp compaction/rewritten_batch.cpp compaction/swap.cpp compaction/transaction_survey.cpp
        partition_log/aborted_index.cpp partition_log/change.cpp partition_log/epochs.cpp partition_log/flusher.cpp
        partition_log/mover.cpp partition_log/remover.cpp partition_log/search.cpp partition_log/tail.cpp
        recovery/recovery.cpp recovery/recovery_segment.cpp
        segment/batch_scan.cpp segment/offset_index.cpp segment/segment.cpp segment/time_index.cpp
    HEADERS atomic_file.hpp checkpoints.hpp dump.hpp job.hpp log_directories.hpp log_directory.hpp names.hpp
        partition_log.hpp retention.hpp
        compaction/batch_filter.hpp compaction/cleaner.hpp compaction/compaction_job.hpp compaction/offset_map.hpp
        compaction/plan.hpp compaction/policy.hpp compaction/rewritten_batch.hpp compaction/rule.hpp compaction/swap.hpp
        compaction/transaction_survey.hpp
        partition_log/flusher.hpp partition_log/mover.hpp partition_log/remover.hpp partition_log/search.hpp
        partition_log/state.hpp
        partition_log/tail.hpp
        recovery/recovery.hpp recovery/recovery_job.hpp
        segment/batch_scan.hpp segment/offset_index.hpp segment/segment.hpp segment/time_index.hpp
    DEPENDS glasslog_base glasslog_runtime glasslog_protocol glasslog_trace glasslog_log)

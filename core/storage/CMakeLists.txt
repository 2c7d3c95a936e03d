glasslog_library(glasslog_storage
    SOURCES aborted_index.cpp atomic_file.cpp batch_scan.cpp checkpoints.cpp dump.cpp job.cpp log_directory.cpp names.cpp offset_index.cpp
        partition_log.cpp partition_log_change.cpp partition_log_epochs.cpp partition_log_read.cpp recovery.cpp recovery_segment.cpp retention.cpp
        segment.cpp time_index.cpp
        compaction/batch_filter.cpp compaction/cleaner.cpp compaction/compaction_job.cpp compaction/offset_map.cpp
        compaction/policy.cpp compaction/rewritten_batch.cpp compaction/swap.cpp compaction/transaction_survey.cpp
    HEADERS atomic_file.hpp batch_scan.hpp checkpoints.hpp dump.hpp job.hpp log_directory.hpp names.hpp offset_index.hpp
        partition_log.hpp partition_log_state.hpp recovery.hpp recovery_job.hpp retention.hpp segment.hpp time_index.hpp
        compaction/batch_filter.hpp compaction/cleaner.hpp compaction/compaction_job.hpp compaction/offset_map.hpp compaction/plan.hpp
        compaction/policy.hpp compaction/rewritten_batch.hpp compaction/rule.hpp compaction/swap.hpp compaction/transaction_survey.hpp
    DEPENDS glasslog_base glasslog_runtime glasslog_protocol glasslog_trace glasslog_log)

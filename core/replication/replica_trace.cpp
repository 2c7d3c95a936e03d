// What a Replica writes to the trace about its steps.

#include "core/replication/replica.hpp"
#include "core/trace/event.hpp"
#include "core/trace/kinds/partition.hpp"
#include "core/trace/kinds/transaction.hpp"

namespace glasslog::replication {

namespace {

namespace kinds = trace::kinds;

void trace_batch(runtime::Trace& sink,
                 const storage::PartitionName& name,
                 const log::BatchFacts& facts) {
    if (facts.marker) {
        const bool commits = facts.marker->kind == log::EndMarker::Kind::commit;
        trace::emit(sink,
                    kinds::MarkerAppended{
                        name.topic,
                        name.index,
                        facts.base_offset,
                        facts.producer_id,
                        facts.producer_epoch,
                        commits ? trace::MarkerResult::commit : trace::MarkerResult::abort,
                        facts.marker->coordinator_epoch});
    } else if (facts.is_transactional && !facts.is_control) {
        trace::emit(sink,
                    kinds::TransactionalBatch{name.topic,
                                              name.index,
                                              facts.base_offset,
                                              facts.last_offset,
                                              facts.producer_id,
                                              facts.producer_epoch});
    }
}

}  // namespace

void Replica::trace_step(const Effects& effects) {
    const auto& [topic, index] = setup_.name;
    if (!runtime_.trace.wants(runtime::TraceLevel::state)) return;
    const State& state = partition_->state();
    if (effects.follows) {
        trace::emit(runtime_.trace,
                    kinds::LeaderChanged{topic, index, *effects.follows, state.leader_epoch});
    }
    if (effects.is_isr_changed) {
        trace::emit(runtime_.trace, kinds::IsrChanged{topic, index, state.isr, state.leader_epoch});
    }
    if (effects.high_watermark_moved) {
        trace::emit(runtime_.trace,
                    kinds::HighWatermarkMoved{topic, index, *effects.high_watermark_moved});
    }
}

void Replica::trace_transactions(const Effects& effects, const Input& input) {
    if (!runtime_.trace.wants(runtime::TraceLevel::state)) return;
    if (effects.append) {
        log::BatchFacts facts = std::get<Produce>(input.event).facts;
        facts.base_offset = effects.append->base_offset;
        facts.last_offset = facts.base_offset + facts.last_offset.value();
        trace_batch(runtime_.trace, setup_.name, facts);
    }
    if (effects.append_replicated) {
        for (const log::BatchFacts& facts : std::get<Replicated>(input.event).batches)
            trace_batch(runtime_.trace, setup_.name, facts);
    }
}

void Replica::trace_stable_end(const Effects& effects) {
    if (!effects.is_stable_end_changed || !runtime_.trace.wants(runtime::TraceLevel::state)) return;
    const State& state = partition_->state();
    trace::emit(runtime_.trace,
                kinds::LastStableOffsetMoved{setup_.name.topic,
                                             setup_.name.index,
                                             state.stable_end,
                                             state.is_held});
}

}  // namespace glasslog::replication

#include "gui/window/browser/offset_reset.hpp"

#include <algorithm>

namespace glasslog::gui::browser {
namespace {

Offset reset_target(const client::StartAt& to, client::LogEnds log, Offset at_time) {
    if (std::holds_alternative<client::Earliest>(to)) return log.start;
    if (const Offset* const offset = std::get_if<Offset>(&to))
        return std::clamp(*offset, log.start, log.end);
    return at_time < Offset(0) ? log.end : at_time;
}

}  // namespace

Result<void> reset_offsets(Link& link, const OffsetReset& reset) {
    const client::PartitionSet partitions = TRY(link.partitions_of(reset.topic, reset.partition));
    client::Survey survey(link.cluster());
    survey.ask_ends(partitions);
    if (const WallTime* const time = std::get_if<WallTime>(&reset.to))
        survey.ask_time(partitions, *time);
    TRY(link.finish(survey));
    const client::SurveyResult& found = survey.result();
    if (found.error) return Unexpected{*found.error};
    client::CommittedOffsets offsets;
    for (const client::TopicPartition& partition : partitions) {
        const auto log = found.ends_of(partition);
        if (!log)
            return Unexpected{
                client::refused(protocol::WireError::leader_not_available, partition.text())};
        const auto at = found.at_time.find(partition);
        offsets[partition].offset =
            reset_target(reset.to, *log, at == found.at_time.end() ? no_offset : at->second);
    }
    client::GroupAdmin admin(link.cluster(), reset.group);
    return link.wait<void>([&](auto done) { admin.alter_offsets(offsets, std::move(done)); });
}

}  // namespace glasslog::gui::browser

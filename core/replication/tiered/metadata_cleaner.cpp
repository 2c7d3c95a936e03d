#include "core/replication/tiered/metadata_cleaner.hpp"

#include "core/config/settings/tiered_storage.hpp"
#include "core/metadata/image/features.hpp"
#include "core/replication/replica.hpp"
#include "core/trace/log.hpp"

namespace glasslog::replication {
namespace {

// A segment that exists needs two records. Nothing is repeated until half of all are useless.
constexpr std::int64_t records_per_segment_max = 4;
constexpr std::size_t repeated_segment_count_max = 1'000;
constexpr int repeats_per_round_max = 100;

// Version 0.1.0 reads from offset 0, so after a cleaning it could serve no remote segment. A broker
// that is down counts too, because it may return unchanged. In ZooKeeper mode none lists features.
NodeId find_older_reader(const metadata::Image& image) {
    const std::string feature(metadata::cleaned_remote_metadata);
    NodeId found = no_node;
    image.brokers.for_each([&](NodeId id, const metadata::BrokerPtr& broker) {
        if (!broker->features.empty() && !broker->features.contains(feature)) found = id;
    });
    return found;
}

}  // namespace

void MetadataCleaner::start() {
    if (runtime_.store == nullptr) return;
    const Duration interval = config::value_in(replicas_.options().file,
                                               settings::glasslog_remote_metadata_cleanup_interval);
    timer_ = runtime_.executor.at(runtime_.clock.now() + interval, [this] { begin_round(); });
}

void MetadataCleaner::stop() {
    timer_.cancel();
    reader_.reset();
}

void MetadataCleaner::begin_round() {
    replicas_.for_each([this](const Replica& replica) {
        if (replica.name().topic == remote_log_metadata_topic && replica.is_leader() &&
            replica.state()->log_start < replica.state()->high_watermark)
            due_.emplace_back(replica.id(), replica.leader_epoch());
    });
    visit_next();
}

void MetadataCleaner::visit_next() {
    reader_.reset();
    std::erase_if(due_, [this](const auto& one) {
        return replicas_.image()->find_topic(one.first.topic) == nullptr;
    });
    if (due_.empty()) return start();
    if (const NodeId older = find_older_reader(*replicas_.image()); older != no_node) {
        trace::log(runtime_.trace,
                   trace::LogLevel::warning,
                   "tiered",
                   fmt::format("{} is not cleaned, because broker {} is older or has no store; "
                               "upgrade it, enable tiered storage on it, or decommission it",
                               remote_log_metadata_topic,
                               older));
        due_.clear();
        return start();
    }
    repeats_left_ = repeats_per_round_max;
    reader_.emplace(runtime_, replicas_.options().fetcher.listener, MetadataTopic::Scope::cluster);
    reader_->apply(replicas_.image());
    reader_->read_all(due_.back().first.index, then_clean());
}

// After an error, the partition waits for the next round. The reader is replaced in a task of its
// own, because it makes this call.
MetadataTopic::Done MetadataCleaner::then_clean() {
    return [this](const Expected<void, IoError>& read) {
        const auto [id, epoch] = due_.back();
        Replica* const replica = replicas_.find(id);
        const bool leads = replica != nullptr && replica->is_leader() && !replica->has_failed() &&
                           replica->leader_epoch() == epoch;
        if (read && leads && clean(*replica)) return;
        due_.pop_back();
        timer_ = runtime_.executor.at(runtime_.clock.now(), [this] { visit_next(); });
    };
}

// Returns true if it is repeating segments.
bool MetadataCleaner::clean(Replica& replica) {
    const std::multimap<Offset, const RemoteSegment*> live = reader_->live_segments();
    const Offset end = reader_->position(replica.id().index);
    const Offset start = live.empty() ? end : live.begin()->first;
    if (start > replica.state()->log_start) replica.advance_log_start(start);
    if (end - start <= records_per_segment_max * std::ssize(live) || repeats_left_-- == 0)
        return false;
    std::vector<const RemoteSegment*> oldest;
    for (const auto& [origin, segment] : live) {
        if (oldest.size() < repeated_segment_count_max) oldest.push_back(segment);
    }
    reader_->repeat(replica.id().index, oldest, then_clean());
    return true;
}

}  // namespace glasslog::replication

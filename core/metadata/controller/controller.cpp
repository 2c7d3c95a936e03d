#include "core/metadata/controller/controller.hpp"

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "core/metadata/image/features.hpp"
#include "core/metadata/image/image_delta.hpp"
#include "core/metadata/image/node_sets.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

namespace glasslog::metadata {

namespace {

using protocol::WireError;

// Returns true if the request only asks what the response would be.
bool is_validation(const Request& request) {
    return std::visit(
        [](const auto& one) {
            if constexpr (requires { one.body.validate_only; }) return one.body.validate_only;
            if constexpr (requires { one.validate_only; }) return one.validate_only;
            return false;
        },
        request);
}

}  // namespace

Controller::Controller(ControllerOptions options, Image image)
    : options_(std::move(options)), image_(std::move(image)) {
    update_indexes({});
}

void Controller::update_indexes(const PartitionsByBroker::Topics& before) {
    by_broker_.update(before, image_.topics_by_id);
    tokens_.update(options_.tokens, image_.security);
    PartitionsByBroker::Topics::for_each_change(
        before,
        image_.topics_by_id,
        [this](const Uuid& id, const TopicPtr* old_topic, const TopicPtr* new_topic) {
            note_changes(id,
                         old_topic == nullptr ? nullptr : old_topic->get(),
                         new_topic == nullptr ? nullptr : new_topic->get());
            if (old_topic == nullptr) names_.add((*new_topic)->name);
            if (new_topic == nullptr) names_.remove((*old_topic)->name);
        });
}

ConfigLayers Controller::layers() const {
    return {image_, options_.file, options_.node};
}

ConfigLayers Controller::cluster_layers() const {
    return {image_, options_.file, no_node};
}

Decision Controller::begin(Instant now) {
    soft_ = {};
    // Sessions are not in the log, so each unfenced broker gets a new one. Without it, a broker
    // that failed together with the last controller would never be fenced. Fenced brokers get none:
    // they are probably down, and a new incarnation must be able to register. The tests
    // `AFailOverRestartsAllSessions` and `AFailOverDropsTheSessionsOfFencedBrokers` check it.
    image_.brokers.for_each([&](NodeId id, const BrokerPtr& broker) {
        if (!broker->is_fenced) soft_.sessions[id].deadline = now + options_.session_timeout;
    });
    soft_.balance_at = now + options_.balance_interval;
    soft_.unclean_at = now + options_.unclean_interval;
    soft_.no_op_at = now + options_.no_op_interval;
    return {{}, {}, soft_.next_deadline()};
}

template <>
Response Controller::decide(const protocol::AllocateProducerIdsRequest& request,
                            const Moment& /*at*/,
                            Records& records) {
    protocol::AllocateProducerIdsResponse response;
    const ProducerId first = image_.next_producer_id;
    if (is_stale(request.broker_id, request.broker_epoch)) {
        response.error_code = WireError::stale_broker_epoch;
    } else if (first.value() > INT64_MAX - producer_id_block_size) {
        response.error_code = WireError::unknown_server_error;
    } else {
        // The reply waits until this record is committed, and every later controller starts from
        // the committed log. Otherwise this one could fail after its reply, and the next would hand
        // out the block again. Two producers would share an id, and leaders would drop the records
        // of one as duplicates of the other's. Any rule but `logged` is that planted mistake. The
        // invariant `producer-ids` checks it.
        if (options_.rules.producer_ids == ProducerIdRule::logged) {
            records.emplace_back(protocol::ProducerIdsRecord{request.broker_id,
                                                             request.broker_epoch,
                                                             first + producer_id_block_size});
        }
        response.producer_id_start = first;
        response.producer_id_len = producer_id_block_size;
    }
    return response;
}

Decision Controller::handle(const Request& request, RequestToken token, const Moment& at) {
    CHECK(at.next_offset > image_.offset, "the image has no records beyond the end of the log");
    Decision decision;
    Response response =
        std::visit([&](const auto& one) { return decide(one, at, decision.records); }, request);
    // A user's request must fit one batch, which is atomic. Below metadata.version 3.6-IV1 there
    // are no transactions, so a crash between two batches could leave a topic with only some of its
    // partitions. At later levels the limit only bounds the work of one request, as in Kafka.
    if (is_user_operation(request) && decision.records.size() > options_.records_per_request_max) {
        decision.records.clear();
        response = refuse_all(request,
                              WireError::policy_violation,
                              fmt::format("the request exceeds the limit of {} records",
                                          options_.records_per_request_max));
    }
    if (is_validation(request)) decision.records.clear();
    // Fences may fill many batches, or a large cluster could never raise its minimum. That is
    // atomic, because the ELR needs a metadata.version that has transactions.
    const std::size_t asked_count = decision.records.size();
    add_min_isr_fences(cluster_layers(), decision.records);
    decision.must_fit_one_batch =
        is_user_operation(request) && decision.records.size() == asked_count;
    decision.replies.push_back({token, std::move(response)});
    if (!decision.records.empty()) soft_.no_op_at = at.now + options_.no_op_interval;
    decision.wake_at = soft_.next_deadline();
    return decision;
}

Decision Controller::on_timer(const Moment& at) {
    Decision decision;
    extend_sessions(at.now);
    // Each call makes one decision, because two would be based on the same image. The records of
    // the second could undo those of the first. The invariant `one-change` checks it.
    if (fence_expired(at.now, decision.records)) {
        // Other expired sessions follow in the next call, after these records are replayed.
    } else if (soft_.balance_at <= at.now) {
        soft_.forget_old_links(at.now);
        move_leaders_back(decision.records);
        const bool is_capped = decision.records.size() >= options_.elections_per_pass_max;
        soft_.balance_at = is_capped ? at.now : at.now + options_.balance_interval;
    } else if (soft_.unclean_at <= at.now) {
        elect_uncleanly(decision.records);
        const bool is_capped = decision.records.size() >= options_.elections_per_pass_max;
        soft_.unclean_at = is_capped ? at.now : at.now + options_.unclean_interval;
    } else if (soft_.no_op_at <= at.now) {
        decision.records.emplace_back(protocol::NoOpRecord{});
    }
    if (!decision.records.empty()) soft_.no_op_at = at.now + options_.no_op_interval;
    decision.wake_at = soft_.next_deadline();
    return decision;
}

std::vector<Record> Controller::bootstrap() const {
    std::vector<Record> records;
    const auto add = [&](const SupportedFeature& feature) {
        records.emplace_back(
            protocol::FeatureLevelRecord{std::string(feature.name), default_level(feature)});
    };
    // metadata.version first, because it determines the versions of all other records.
    for (const SupportedFeature& feature : supported_features()) {
        if (feature.name == metadata_version) add(feature);
    }
    for (const SupportedFeature& feature : supported_features()) {
        if (feature.name != metadata_version && feature.name != kraft_version) add(feature);
    }
    return bootstrap(std::move(records));
}

std::vector<Record> Controller::bootstrap(std::vector<Record> formatted) const {
    const bool enables_elr = std::ranges::any_of(formatted, [](const Record& record) {
        const auto* const level = std::get_if<protocol::FeatureLevelRecord>(&record);
        return level != nullptr && level->name == elr_version && level->feature_level > 0;
    });
    if (enables_elr) add_elr_records(formatted);
    return formatted;
}

void Controller::replay(std::span<const Record> records, Offset base, LeaderEpoch epoch) {
    CHECK(!records.empty());
    CHECK(base > image_.offset, "offset {}, replayed up to {}", base, image_.offset);
    CHECK(epoch >= image_.epoch, "a controller only appends in its own epoch");
    const ProducerId next_producer_id = image_.next_producer_id;
    const PartitionsByBroker::Topics topics = image_.topics_by_id;
    ImageDelta delta(std::move(image_));
    for (const Record& record : records)
        delta.apply(record);
    image_ = delta.finish();
    update_indexes(topics);
    CHECK(image_.next_producer_id >= next_producer_id, "no producer id is handed out twice");
    image_.offset = base + static_cast<std::int64_t>(records.size()) - 1;
    image_.epoch = epoch;
    image_.controller = options_.node;
}

void Controller::replay_kraft_version(std::int16_t level) {
    image_.features[std::string(kraft_version)] = level;
}

}  // namespace glasslog::metadata

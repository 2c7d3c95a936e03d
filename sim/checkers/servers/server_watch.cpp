#include "sim/checkers/servers/server_watch.hpp"

#include "core/broker/reactor.hpp"
#include "core/config/settings/logs.hpp"
#include "core/log/elapsed.hpp"
#include "core/metadata/driver/service.hpp"
#include "core/protocol/frame.hpp"
#include "core/protocol/messages/cluster/envelope.hpp"
#include "core/protocol/messages/partitions/produce.hpp"
#include "core/protocol/messages/security/sasl_handshake.hpp"
#include "core/protocol/messages/share/share_fetch.hpp"
#include "core/protocol/messages/topics/create_partitions.hpp"
#include "core/protocol/messages/topics/create_topics.hpp"
#include "core/protocol/messages/topics/delete_topics.hpp"
#include "core/raft/driver/replicated_log.hpp"
#include "core/replication/partition/fetch_proof.hpp"
#include "sim/checkers/servers/api_table.hpp"
#include "sim/checkers/servers/duties.hpp"
#include "sim/properties/server_files.hpp"
#include "sim/specification/servers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim::servers {
namespace {

// A comparison takes time proportional to the state of a coordinator, so a busy one is compared
// only this often. A new one is compared before its first request.
constexpr Duration coordinator_interval = Duration::milliseconds(100);

constexpr Duration wait_interval = Duration::milliseconds(250);  // between two looks at the waits

// Larger images are written to a snapshot only when a node does so itself.
constexpr std::size_t round_trip_topics_max = 32;

// Kafka ignores bytes after a request.
Expected<protocol::AnyMessage, DecodeError> decode_any(const protocol::MessageFacts& facts,
                                                       const Bytes& body,
                                                       protocol::Version version) {
    protocol::AnyMessage message = facts.make();
    std::size_t size = 0;
    auto error = protocol::decode_message(facts, body, version, message.get(), size);
    if (!error) error = protocol::trailing_bytes_error(facts, body.size() - size, size);
    if (error) return Unexpected{*std::move(error)};
    return message;
}

// Recovery stops at damage, so the replica does not have what was written after it.
void cut_segments(std::vector<FileSegment>& segments, Offset end) {
    std::erase_if(segments, [end](const FileSegment& one) { return one.base > end; });
    for (FileSegment& segment : segments)
        std::erase_if(segment.batches,
                      [end](const FileBatch& batch) { return batch.facts.base_offset >= end; });
}

// After version 0 of this request, both sides send bare tokens.
bool begins_bare_tokens(const protocol::RequestHeader& header) {
    return header.request_api_key == protocol::SaslHandshakeRequest::key &&
           header.request_api_version == protocol::Version(0);
}

// Any client can name a replica id, so only the Fetch of a registered process is replication.
bool is_replication(const Asked& asked) {
    if (asked.rules == nullptr || asked.rules->key != protocol::FetchRequest::key) return false;
    const metadata::Broker* const sender = asked.image->find_broker(fetcher_of(asked));
    return sender != nullptr &&
           replication::may_be_sender(sender->incarnation_id,
                                      asked.as<protocol::FetchRequest>().rack_id);
}

// Returns the quotas that a request counts for. Replication counts for none (KIP-13, KIP-124).
std::set<broker::QuotaKind> quotas_charged_by(const Asked& asked) {
    using enum broker::QuotaKind;
    if (is_replication(asked)) return {};
    const protocol::ApiKey key = asked.header.request_api_key;
    if (key == protocol::ProduceRequest::key) return {request_microseconds, produced_bytes};
    if (key == protocol::FetchRequest::key || key == protocol::ShareFetchRequest::key)
        return {request_microseconds, fetched_bytes};
    if (key == protocol::CreateTopicsRequest::key || key == protocol::DeleteTopicsRequest::key ||
        key == protocol::CreatePartitionsRequest::key)
        return {request_microseconds, changed_partitions};
    return {request_microseconds};
}

// A repair in part leaves a lost or shortened segment too short, and the log gets the rest without
// an append. So only the later segments can be mirrored. Returns true if any is dropped.
bool drop_through_short_segment(std::vector<FileSegment>& segments,
                                const storage::PartitionLog& log) {
    if (!log.damage() || log.is_incomplete()) return false;
    Offset short_base = no_offset;
    for (const storage::SegmentSummary& summary : log.segments()) {
        const auto file = std::ranges::find(segments, summary.base, &FileSegment::base);
        if (file == segments.end() || file->batches.empty() || file + 1 == segments.end()) continue;
        const FileBatch& last = file->batches.back();
        if (last.position + last.facts.size_bytes < summary.size_bytes) short_base = summary.base;
    }
    const auto is_dropped = [&](const FileSegment& one) { return one.base <= short_base; };
    return std::erase_if(segments, is_dropped) > 0;
}

}  // namespace

// -------------------------------------------------------------------------- requests and responses

std::optional<Asked> ServerWatch::read_request(const ServerLine& line, const Bytes& frame) const {
    const auto request = protocol::decode_request_frame(frame);
    if (!request) return std::nullopt;
    Asked asked{.header = request->header,
                .arrived_at = view_.world.now(),
                .own_arrived_at = view_.own_now(),
                .image = view_.program.image_at(line.reactor, line.listener),
                .controller_epoch = view_.controller_epoch()};
    const ApiRules* const rules = find_rules(asked.header.request_api_key);
    if (rules == nullptr) return asked;
    auto body = decode_any(*rules->request, request->body, asked.header.request_api_version);
    if (!body) return asked;
    asked.rules = rules;
    asked.body = *std::move(body);
    return asked;
}

void ServerWatch::on_request(const ServerLine& line, const Bytes& frame) {
    judge_coordinators();
    Conversation& conversation = conversations_[line.id];
    if (!conversation.is_readable) return;
    std::optional<Asked> asked = read_request(line, frame);
    conversation.is_readable = asked && !begins_bare_tokens(asked->header);
    if (!asked) return;
    if (asked->rules != nullptr && asked->rules->note != nullptr) asked->rules->note(view_, *asked);
    conversation.line = line;
    conversation.client_id = asked->header.client_id.value_or("");
    conversation.charged.merge(quotas_charged_by(*asked));
    note_quota(conversation);
    // Such a request is not kept, so a response to it finds none.
    if (!asked->expects_response) {
        ++conversation.silent_count;
        return;
    }
    asked->silent_count = std::exchange(conversation.silent_count, 0);
    asked->arrival = view_.ticks.open_request();
    asked->frame_bytes = frame.size();
    view_.open_request_bytes += frame.size();
    if (conversation.open.empty()) conversation.begin_wait(view_.world.now());
    conversation.open.push_back(*std::move(asked));
    plan_look_at_waits();
}

void ServerWatch::on_response(const ServerLine& line, const Bytes& frame) {
    Conversation& conversation = conversations_[line.id];
    if (conversation.open.empty()) {
        if (conversation.is_readable)
            view_.report(property::responses_well_formed, "a response has no request");
        return;
    }
    note_quota(conversation);
    // A response is timely only if the request could not have waited longer.
    if (conversation.is_watched &&
        !conversation.open.front().rules->may_wait(first_open(conversation)))
        view_.reporter.compared(property::responses_timely);
    const Asked asked = std::move(conversation.open.front());
    conversation.open.pop_front();
    // This response shows that the requests before the first Fetch have not left a follower muted.
    if (conversation.open.empty() && is_replication(asked)) {
        conversation.charged.clear();
        conversation.has_had_quota = false;
    }
    conversation.begin_wait(view_.world.now());
    judge_response(line, asked, frame);
    close_request(asked);
}

void ServerWatch::close_request(const Asked& asked) {
    view_.ticks.close_request(asked.arrival);
    view_.open_request_bytes -= asked.frame_bytes;
}

void ServerWatch::judge_response(const ServerLine& line, const Asked& asked, const Bytes& frame) {
    const protocol::ApiKey key = asked.header.request_api_key;
    const protocol::Version version = asked.header.request_api_version;
    const auto complain = [&](const std::string& what) {
        view_.report(property::responses_well_formed,
                     fmt::format("the response to {} version {} {}",
                                 protocol::api_name(key),
                                 version,
                                 what));
    };
    if (protocol::peek_response_correlation_id(frame.view()) != asked.header.correlation_id)
        return complain("is missing, out of order, or has another correlation id");
    if (asked.rules == nullptr) return;
    const auto response = protocol::decode_response_frame(key, version, frame);
    if (!response) return complain("has a wrong header: " + response.error().text());
    const auto body = decode_any(*asked.rules->response, response->body, version);
    if (!body) return complain("cannot be decoded: " + body.error().text());
    const Exchange exchange{view_,
                            line,
                            conversations_[line.id].session,
                            asked,
                            body->get(),
                            view_.program.image_at(line.reactor, line.listener)};
    check_exchange(exchange);
    if (key == protocol::EnvelopeRequest::key) judge_forwarded(exchange);
}

void ServerWatch::judge_forwarded(const Exchange& envelope) {
    using Request = protocol::EnvelopeRequest;
    const auto& response = envelope.response_to<Request>();
    if (response.error_code != protocol::WireError::none || !response.response_data) return;
    std::optional<Asked> asked =
        read_request(envelope.line, envelope.asked.as<Request>().request_data);
    if (!asked) return;
    asked->arrival = envelope.arrival();
    judge_response(envelope.line, *asked, *response.response_data);
}

void ServerWatch::on_closed(const ServerLine& line) {
    const auto conversation = conversations_.extract(line.id);
    if (conversation.empty()) return;
    for (const Asked& asked : conversation.mapped().open)
        close_request(asked);
}

// ------------------------------------------------------------------------------------------- waits

void ServerWatch::plan_look_at_waits() {
    if (std::exchange(is_look_planned_, true)) return;
    view_.world.inspect_at(view_.world.now() + wait_interval, gate_.wrap([this] {
        is_look_planned_ = false;
        if (view_.world.program(view_.node) == &view_.program) look_at_waits();
    }));
}

void ServerWatch::look_at_waits() {
    const Instant now = view_.world.now();
    const bool is_excused = view_.is_stopping() || view_.was_slowed_since(now - wait_interval);
    for (auto& [id, conversation] : conversations_) {
        if (conversation.open.empty()) continue;
        note_quota(conversation);
        is_excused || conversation.has_had_quota ? conversation.begin_wait(now)
                                                 : judge_wait(conversation);
        plan_look_at_waits();
    }
}

// A connection's requests are handled in order, and no response shows when one with acks=0 is done.
// As an approximation, each of them lets any one append restart the wait of the next request.
void ServerWatch::excuse_waits_behind_append() {
    for (auto& [id, conversation] : conversations_) {
        if (conversation.open.empty() || conversation.open.front().silent_count == 0) continue;
        --conversation.open.front().silent_count;
        conversation.begin_wait(view_.world.now());
    }
}

// No quota applies to the listeners of a controller.
void ServerWatch::note_quota(Conversation& conversation) const {
    const ServerLine& line = conversation.line;
    if (conversation.has_had_quota || view_.is_to_controller(line)) return;
    const metadata::ImagePtr image = view_.program.image_at(line.reactor, line.listener);
    conversation.has_had_quota =
        std::ranges::any_of(conversation.charged, [&](broker::QuotaKind kind) {
            return may_have_quota(*image, conversation.client_id, kind);
        });
}

Unanswered ServerWatch::first_open(const Conversation& conversation) const {
    return {view_,
            conversation.line,
            conversation.session,
            conversation.open.front(),
            view_.world.now() - conversation.waits_since};
}

void ServerWatch::judge_wait(Conversation& conversation) {
    const Asked& asked = conversation.open.front();
    if (asked.rules == nullptr || asked.rules->may_wait == nullptr) return;
    const Instant now = view_.world.now();
    const Unanswered request = first_open(conversation);
    conversation.is_watched = true;
    broker::Reactor& reactor =
        view_.program.reactor(static_cast<std::size_t>(conversation.line.reactor.value()));
    // A reactor reads no larger request while others use all of queued.max.request.bytes (KIP-72).
    const bool lacks_memory = reactor.server().memory_bytes_left() == 0;
    // A broker answers nothing until it has registered and caught up (KIP-631). Most clients then
    // wait in ApiVersions, but kafkajs asks for the versions only on its first connection.
    const bool is_starting = !reactor.is_ready() && !view_.is_to_controller(conversation.line);
    if (lacks_memory || is_starting || asked.rules->may_wait(request)) {
        conversation.due_since.reset();
    } else if (!conversation.due_since) {
        conversation.due_since = now;
    }
    if (!conversation.due_since ||
        now - *conversation.due_since <= response_delay_max_ + lookup_pauses_max(request))
        return;
    view_.report(
        property::responses_timely,
        fmt::format("a response has been due since {}; {}", *conversation.due_since, asked.text()));
    conversation.begin_wait(now);
}

// ---------------------------------------------------------------------------------------- metadata

void ServerWatch::on_fold(const metadata::Image& image, const raft::CommittedBatch* batch) {
    const metadata::ImagePtr before = view_.images.last();
    if (batch != nullptr) timeouts_.see_batch(view_, batch->epoch, before.get(), image);
    const bool has_changed = before == nullptr || first_difference(*before, image);
    if (has_changed)
        view_.images.set(view_.ticks.next(),
                         std::make_shared<const metadata::Image>(image),
                         view_.ticks);
    if (batch == nullptr) return judge_snapshot(image);
    if (metadata::Service* const service = view_.program.metadata()) {
        const raft::State& quorum = service->log().state();
        if (view_.replayed.log_start != quorum.log_start) view_.replayed = {quorum.log_start};
        view_.replayed.bytes += std::ssize(batch->bytes);
        if (quorum.role == raft::Role::leader && !quorum.is_failed)
            view_.report(property::work_scheduled, judge_duties(quorum));
    }
    const bool is_first = view_.past.metadata.add(*batch, view_.images.last());
    if (!is_first || !has_changed || image.topics.size() > round_trip_topics_max) return;
    view_.report(property::snapshot_restores_state, judge_round_trip(image));
    if (image.topics.empty()) return;
    view_.report(property::candidates_current, judge_candidates(image));
    // A user's rule may wait, for as long as `partitions-available` allows.
    if (before != nullptr && !view_.program.has_election_rule())
        view_.report(property::work_scheduled, judge_duties(*before, image));
}

void ServerWatch::judge_snapshot(const metadata::Image& loaded) {
    const Offset end = loaded.offset + 1;
    const metadata::Image* const replayed = view_.past.metadata.at(end);
    if (replayed == nullptr) return;
    Complaint complaint = first_difference(*replayed, loaded);
    if (complaint)
        complaint = fmt::format("the snapshot at {} has other {} than the log", end, *complaint);
    view_.report(property::snapshot_restores_state, complaint);
}

// ---------------------------------------------------------------------------------------- replicas

// A partition can come back to a broker while its former replica there is still being closed.
ReplicaMirror* ServerWatch::find_mirror(const replication::Replica& replica) {
    const auto found = view_.replicas.find(replica.id());
    const bool is_own = found != view_.replicas.end() && &found->second.replica() == &replica;
    return is_own ? &found->second : nullptr;
}

void ServerWatch::forget_coordinator(const replication::PartitionId& partition) {
    view_.coordinators.erase(partition);
    unjudged_.erase(partition);
    stored_ends_.erase(partition);
}

void ServerWatch::on_recovered(const replication::Replica& replica) {
    if (find_mirror(replica) == nullptr) view_.replicas.erase(replica.id());
    const auto [entry, is_opened] = view_.replicas.try_emplace(replica.id(), replica, view_.ticks);
    ReplicaMirror& mirror = entry->second;
    const replication::State& state = *replica.state();
    const Stance before = mirror.stances().last();
    mirror.look();
    mirror.note_last_appends();
    // A truncation that removes no batch does not wait until the files are at rest.
    if (is_opened || state.log_end != before.log_end || state.log_start != before.log_start) {
        forget_coordinator(replica.id());
        judge_files(mirror, is_opened);
    }
    on_step(replica);
}

void ServerWatch::judge_files(ReplicaMirror& mirror, bool is_opened) {
    const replication::Replica& replica = mirror.replica();
    DiskImage& disk = view_.world.disk(view_.node);
    const WithoutWounds sound(disk);
    const PartitionPast& past = view_.past.partitions[replica.id()];
    std::vector<FileSegment> segments = intact_segments(disk, replica.log().directory());
    const bool is_incomplete = replica.log().is_incomplete();
    if (is_incomplete || has_damaged_records(disk, mirror.name()))
        cut_segments(segments, replica.log().log_end());
    const bool has_hole = drop_through_short_segment(segments, replica.log());
    mirror.load(segments);
    // A repair in part has replaced the file, which can then no longer be shown without its damage.
    const std::optional<storage::Damage>& damage = replica.log().damage();
    const bool is_partly_repaired = damage && damage->extent == storage::DamageExtent::batches &&
                                    !has_damaged_records(disk, mirror.name());
    if (is_incomplete || is_partly_repaired || has_hole) return;
    Complaint complaint =
        is_opened ? judge_checkpoints(replica, past, restart_markers_, disk) : Complaint();
    if (!complaint && !segments.empty()) complaint = judge_recovery(mirror, segments, past, disk);
    if (complaint || !mirror.batches().empty())
        view_.report(property::recovery_matches_files, complaint, &mirror);
}

void ServerWatch::on_step(const replication::Replica& replica) {
    if (find_mirror(replica) == nullptr) return;
    ReplicaMirror& mirror = view_.replicas.at(replica.id());
    const Stance before = mirror.stances().last();
    mirror.look();
    mirror.trim();
    timeouts_.see_step(view_, mirror);
    const Stance& stance = mirror.stances().last();
    if (stance.leads() && !replica.state()->is_failed)
        view_.report(property::work_scheduled, judge_duties(*replica.state()), &mirror);
    PartitionPast& past = view_.past.partitions[replica.id()];
    past.high_watermark = std::max(past.high_watermark, stance.high_watermark);
    past.log_start = std::max(past.log_start, stance.log_start);
    if (stance.producer_count < before.producer_count) note_expiries(mirror, before.producer_count);
    if (!stance.leads()) return;
    if (!before.leads() || before.epoch != stance.epoch) {
        forget_coordinator(replica.id());
        if (auto log = CoordinatorLog::of(mirror, view_.ticks)) {
            view_.coordinators.emplace(replica.id(), std::move(log));
            unjudged_.emplace(replica.id(), Instant());
        }
    }
    if (replica.name().topic == ShareLog::topic()) store_progress(mirror);
}

// A replica may forget a producer that has been idle for producer.id.expiration.ms, or when it has
// too many. Its wall clock can have gone back since it has decided.
void ServerWatch::note_expiries(ReplicaMirror& mirror, std::size_t former_count) {
    const replication::Replica& replica = mirror.replica();
    const storage::LogConfig& config = replica.log().config();
    const broker::Reactor& owner = view_.owner_of(replica.id());
    const WallTime latest = owner.runtime().clock.wall() + view_.wall_clock_swing();
    const Duration expiration = owner.config().get(settings::producer_id_expiration);
    for (const auto& [id, last_append] : mirror.take_forgotten_producers()) {
        const std::int64_t idle_ms = log::elapsed_ms(last_append, latest);
        Complaint complaint;
        if (idle_ms >= expiration.milliseconds() || former_count >= config.producer_count_max) {
            view_.past.partitions[replica.id()].expired_producers.insert(id);
        } else {
            complaint = fmt::format("producer {} is forgotten after {} ms", id, idle_ms);
        }
        view_.report(property::recovery_matches_files, complaint, &mirror);
    }
}

// A new leader begins with its first batch, because its predecessor may not have seen all commits.
void ServerWatch::store_progress(const ReplicaMirror& mirror) {
    Offset& end = stored_ends_[mirror.replica().id()];
    const Offset committed_end = mirror.stances().last().high_watermark;
    for (auto batch = mirror.from(end);
         batch != mirror.batches().end() && batch->facts.last_offset < committed_end;
         ++batch) {
        view_.past.progress.add(batch->view(), view_.world.now());
        end = batch->facts.last_offset + 1;
    }
}

void ServerWatch::on_append(const replication::Replica& replica, const Bytes& batches) {
    excuse_waits_behind_append();
    if (find_mirror(replica) == nullptr) return;
    ReplicaMirror& mirror = view_.replicas.at(replica.id());
    const auto coordinator = view_.coordinators.find(replica.id());
    const std::string& topic = replica.name().topic;
    for (ByteView rest = batches.view(); !rest.empty();) {
        const MirroredBatch& batch = mirror.add(rest);
        rest = rest.subspan(batch.facts.size_bytes);
        if (topic == remote_log_metadata_topic) view_.past.copies.add(batch.view());
        if (coordinator == view_.coordinators.end()) continue;
        // A former coordinator can have records below the log start that its successor never had.
        const Complaint complaint = coordinator->second->add(batch);
        if (complaint && mirror.stances().last().leads())
            view_.report(property::coordinator_matches_log, complaint, &mirror);
        unjudged_.try_emplace(replica.id(), view_.world.now() + coordinator_interval);
    }
}

void ServerWatch::judge_coordinators() {
    std::erase_if(unjudged_, [this](const auto& entry) {
        const auto& [id, due] = entry;
        if (due > view_.world.now()) return false;
        const ReplicaMirror& mirror = view_.replicas.at(id);
        const Stance& stance = mirror.stances().last();
        if (!stance.leads()) return true;
        const CoordinatorLog& log = *view_.coordinators.at(id);
        broker::Reactor& owner = view_.owner_of(id);
        if (!log.is_loaded(owner)) return false;
        Complaint complaint = log.judge_state(owner, stance.log_start);
        if (!complaint) complaint = log.judge_invariants(owner);
        if (complaint || stance.log_end > Offset(0))
            view_.report(property::coordinator_matches_log, complaint, &mirror);
        return true;
    });
}

void ServerWatch::on_copies(const replication::Replica& replica, const replication::Chain& chain) {
    const ReplicaMirror* const mirror = find_mirror(replica);
    if (mirror == nullptr) return;
    view_.chains[replica.id()] = chain;
    for (const replication::RemoteSpan& span : chain.spans)
        view_.report(property::copies_match_log, view_.past.copies.judge(span, *mirror), mirror);
}

void ServerWatch::on_gone(const replication::Replica& replica) {
    if (find_mirror(replica) == nullptr) return;
    view_.replicas.erase(replica.id());
    view_.chains.erase(replica.id());
    forget_coordinator(replica.id());
    timeouts_.forget(replica.id());
}

}  // namespace glasslog::sim::servers
